package io.stillpoint.protocol.expression;

import static io.stillpoint.protocol.expression.ExpressionKind.CONDITION;
import static io.stillpoint.protocol.expression.ExpressionKind.FILTER;
import static io.stillpoint.protocol.expression.ExpressionKind.KEY_CONDITION;
import static io.stillpoint.protocol.expression.ExpressionKind.PROJECTION;
import static io.stillpoint.protocol.expression.ExpressionKind.UPDATE;
import static io.stillpoint.protocol.expression.Fixtures.assertRejected;
import static io.stillpoint.protocol.expression.Fixtures.item;
import static io.stillpoint.protocol.expression.Fixtures.n;
import static io.stillpoint.protocol.expression.Fixtures.names;
import static io.stillpoint.protocol.expression.TestBindings.bind;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the errors for oversized expressions and unused placeholders. */
@Tag("DDB-9")
class ExpressionLimitsTest {
  @Test
  void enforcesSizeLimits() {
    assertDoesNotThrow(() -> bind(PROJECTION, "x".repeat(4096)));
    assertRejected(
        "Invalid ProjectionExpression: Expression size has exceeded the maximum allowed size;",
        () -> bind(PROJECTION, "é".repeat(2048) + "x"));
    assertDoesNotThrow(() -> bind(PROJECTION, "a" + ".a".repeat(31)));
    assertRejected(
        "Invalid ProjectionExpression: The document path has too many nesting levels; nesting"
            + " levels: 33",
        () -> bind(PROJECTION, "a" + ".a".repeat(32)));
  }

  @Test
  void enforcesOperatorLimit() {
    String tooMany =
        "Invalid ConditionExpression: The expression contains too many operators; operator count:"
            + " 301";
    // 299 operators: 150 comparisons and 149 disjunctions.
    assertDoesNotThrow(() -> bind(CONDITION, "a<b " + "or (a<b ".repeat(149) + ")".repeat(149)));
    assertRejected(
        tooMany, () -> bind(CONDITION, "a<b " + "or (a<b ".repeat(454) + ")".repeat(454)));
    assertRejected(tooMany, () -> bind(CONDITION, "a<b" + " or a<b".repeat(500)));
    assertDoesNotThrow(() -> bind(CONDITION, "not ".repeat(299) + "a<b"));
    assertRejected(tooMany, () -> bind(CONDITION, "not ".repeat(1000) + "a<b"));
    assertRejected(
        "Invalid ConditionExpression: The expression has redundant parentheses;",
        () -> bind(CONDITION, "(".repeat(2046) + "a<b" + ")".repeat(2046)));
  }

  @Test
  void enforcesNestingLimit() {
    assertDoesNotThrow(() -> bind(CONDITION, "NOT(".repeat(160) + "a<b" + ")".repeat(160)));
    assertRejected(
        "Invalid ConditionExpression: The expression nests too deeply; levels of parentheses"
            + " supported: 160",
        () -> bind(CONDITION, "NOT(".repeat(161) + "a<b" + ")".repeat(161)));
  }

  @Test
  void enforcesInOperandLimit() {
    String hundred =
        IntStream.range(0, 100).mapToObj(i -> "b" + i).collect(Collectors.joining(", "));
    assertDoesNotThrow(() -> bind(CONDITION, "a IN (" + hundred + ")"));
    assertRejected(
        "Invalid ConditionExpression: The IN operator is provided with too many operands; number"
            + " of operands: 101",
        () -> bind(CONDITION, "a IN (" + hundred + ", c)"));
  }

  @Test
  void rejectsUnusedPlaceholders() {
    Placeholders placeholders =
        new Placeholders(
            names("#a", "a", "#b", "b", "#u", "u"), item(":v", n(1), ":w", n(2), ":x", n(3)));
    bind(UPDATE, "SET #a = :v", placeholders);
    assertRejected(
        "Value provided in ExpressionAttributeNames unused in expressions: keys: {#u, #b}",
        placeholders::requireAllUsed);
    bind(CONDITION, "#b = :w AND attribute_exists(#u)", placeholders);
    assertRejected(
        "Value provided in ExpressionAttributeValues unused in expressions: keys: {:x}",
        placeholders::requireAllUsed);
    bind(FILTER, "q = :x", placeholders);
    placeholders.requireAllUsed();
  }

  @Test
  void recognizesReservedWords() {
    assertTrue(ReservedWords.contains("aBorT"));
    assertTrue(ReservedWords.contains("ZONE"));
    assertTrue(ReservedWords.contains("name"));
    assertEquals(false, ReservedWords.contains("names_"));
    assertDoesNotThrow(() -> bind(PROJECTION, "pk, sk, payload"));
    bind(KEY_CONDITION, "a = :n");
  }
}
