package io.stillpoint.protocol.expression;

import static io.stillpoint.protocol.expression.Fixtures.LATER;
import static io.stillpoint.protocol.expression.Fixtures.assertRejected;
import static io.stillpoint.protocol.expression.Fixtures.item;
import static io.stillpoint.protocol.expression.Fixtures.n;
import static io.stillpoint.protocol.expression.Fixtures.names;
import static io.stillpoint.protocol.expression.Fixtures.placeholders;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that requests can share cached expressions. */
@Tag("DDB-2")
class ExpressionCacheTest {
  private final ExpressionCache cache = new ExpressionCache();

  private Condition bind(String text, Placeholders placeholders) {
    return cache.condition(ExpressionKind.FILTER, Expression.of(text), placeholders);
  }

  @Test
  void bindsCachedExpressionToDifferentPlaceholders() {
    Condition one = bind("#n = :v", placeholders(names("#n", "a"), item(":v", n(1))));
    Condition two = bind("#n = :v", placeholders(names("#n", "b"), item(":v", n(2))));
    assertTrue(one.test(item("a", n(1), "b", n(3)), LATER));
    assertFalse(two.test(item("a", n(1), "b", n(3)), LATER));
    assertTrue(two.test(item("b", n(2)), LATER));
  }

  @Test
  @Tag("DDB-9")
  void cachesEachExpressionKindSeparately() {
    Placeholders none = placeholders(Map.of(), item());
    bind("attribute_exists(a)", none);
    assertRejected(
        "Invalid UpdateExpression: Syntax error; token: \"attribute_exists\", near:"
            + " \"attribute_exists(\"",
        () -> cache.update(Expression.of("attribute_exists(a)"), none));
    assertThrows(
        IllegalArgumentException.class,
        () -> cache.condition(ExpressionKind.UPDATE, Expression.of("attribute_exists(a)"), none));
  }

  @Test
  void boundsCacheSize() {
    for (int i = 0; i < 5_000; i++) {
      Condition condition = bind("a = b" + i, placeholders(Map.of(), item()));
      assertTrue(condition.test(item("a", n(i), "b" + i, n(i)), LATER));
      assertTrue(cache.size() <= 2_002, () -> "holds " + cache.size());
    }
    assertTrue(cache.size() >= 1_000, () -> "holds " + cache.size());
  }
}
