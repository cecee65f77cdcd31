package io.stillpoint.protocol.expression;

import static io.stillpoint.protocol.expression.Fixtures.LATER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import io.stillpoint.format.item.ItemSize;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.model.StoredItem;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Checks properties of random expressions. Replay a failure with {@code -Dstillpoint.seed=N}. */
@Tag("properties")
@Tag("DDB-2")
@Tag("DDB-3")
@Tag("DDB-9")
class ExpressionPropertyTest {
  private static final int ROUNDS = 1_000 * Integer.getInteger("stillpoint.rounds", 1);
  private static final Duration HANG_LIMIT = Duration.ofSeconds(10);

  private final long seed = Long.getLong("stillpoint.seed", System.nanoTime());
  private final Random random = new Random(seed);

  ExpressionPropertyTest() {
    System.out.println("ExpressionPropertyTest: -Dstillpoint.seed=" + seed);
  }

  private final RandomExpressions expressions = new RandomExpressions(random);
  private final Printer printer = new Printer(random);

  private String context(String expression) {
    String shown = expression.length() > 500 ? expression.substring(0, 500) + "…" : expression;
    return "seed " + seed + ": " + shown;
  }

  private Placeholders placeholders() {
    return new Placeholders(RandomExpressions.NAMES, expressions.values());
  }

  @Test
  void printedExpressionParsesToSameTree() {
    for (int i = 0; i < ROUNDS; i++) {
      assertRoundTrip(ExpressionKind.UPDATE, expressions.update());
      assertRoundTrip(ExpressionKind.PROJECTION, expressions.projection());
      assertRoundTrip(ExpressionKind.CONDITION, expressions.condition(3));
    }
  }

  private void assertRoundTrip(ExpressionKind kind, Syntax syntax) {
    String text = printer.print(syntax);
    if (text.length() <= 4096) {
      Syntax read = read(kind, text);
      assertEquals(syntax, read == null ? syntax : read, context(text));
    }
  }

  /** Parses an expression, or returns null if it has too many operators. */
  private Syntax read(ExpressionKind kind, String text) {
    try {
      return Parser.parse(kind, text);
    } catch (ServiceException e) {
      assertTrue(e.getMessage().contains("too many operators"), context(text + " " + e));
      return null;
    }
  }

  /** Mostly one letter, so that partial matches are long and overlap. */
  @Test
  void containsAgreesWithTheJdk() {
    for (int i = 0; i < ROUNDS; i++) {
      String whole =
          random.ints(200, 0, 12).mapToObj(n -> n == 0 ? "b" : "a").collect(Collectors.joining());
      int from = random.nextInt(150);
      StringBuilder part = new StringBuilder(whole.substring(from, from + 1 + random.nextInt(50)));
      part.setCharAt(random.nextInt(part.length()), random.nextBoolean() ? 'a' : 'b');
      assertEquals(
          whole.contains(part),
          Values.contains(AttributeValue.s(whole), AttributeValue.s(part.toString())),
          context(part + " in " + whole));
    }
  }

  @Test
  void everyKindOfExpressionStopsAtItsDeadline() {
    Deadline passed = Deadline.after(Duration.ZERO);
    ExpressionCache cache = new ExpressionCache();
    Map<String, AttributeValue> item = Map.of("a", AttributeValue.n(1));
    Placeholders values = new Placeholders(Map.of(), Map.of(":v", AttributeValue.n(1)));
    Stream.<Executable>of(
            () ->
                cache
                    .condition(ExpressionKind.FILTER, Expression.of("a = b"), values)
                    .test(item, passed),
            () ->
                cache
                    .condition(ExpressionKind.FILTER, Expression.of(":v = :v"), values)
                    .test(item, passed),
            () -> cache.update(Expression.of("REMOVE a"), values).apply(Map.of(), item, passed),
            () -> cache.projection(Expression.of("a"), values).apply(item, passed),
            () ->
                new StatementBinder(Map.of())
                    .columns(List.of(Syntax.Path.of("a")))
                    .apply(item, passed))
        .forEach(evaluation -> assertThrows(EvaluationTimeoutException.class, evaluation));
  }

  @Test
  void conditionsObeyTheLawsOfLogic() {
    int tried = 0;
    for (int i = 0; i < ROUNDS; i++) {
      Syntax p = expressions.condition(2);
      Syntax q = expressions.condition(2);
      Map<String, AttributeValue> item = expressions.item();
      Syntax notP = new Syntax.Not(p);
      Syntax notQ = new Syntax.Not(q);
      Boolean holdsP = test(p, item);
      Boolean holdsQ = test(q, item);
      if (holdsP == null || holdsQ == null) {
        continue; // invalid, such as a path compared with itself
      }
      tried++;
      String context = context(printer.print(p) + " | " + printer.print(q) + " for " + item);
      assertEquals(!holdsP, test(notP, item), context);
      assertEquals(holdsP, test(new Syntax.Not(notP), item), context);
      assertEquals(holdsP && holdsQ, test(new Syntax.And(List.of(p, q)), item), context);
      assertEquals(holdsP || holdsQ, test(new Syntax.Or(List.of(p, q)), item), context);
      assertEquals(
          test(new Syntax.Not(new Syntax.And(List.of(p, q))), item),
          test(new Syntax.Or(List.of(notP, notQ)), item),
          context);
    }
    assertTrue(tried > ROUNDS / 4, context("only " + tried + " pairs were legal"));
  }

  private Boolean test(Syntax condition, Map<String, AttributeValue> item) {
    try {
      Binding binding = new Binding(ExpressionKind.CONDITION, placeholders());
      return new Condition(ExpressionKind.CONDITION, condition, binding).test(item, LATER);
    } catch (ServiceException e) {
      return null;
    }
  }

  @Test
  void updateChangesOnlyItsTargets() {
    int applied = 0;
    for (int i = 0; i < ROUNDS; i++) {
      Map<String, AttributeValue> old = expressions.item();
      old.put("untouched", expressions.value(2));
      String text = printer.print(expressions.update());
      try {
        UpdateProgram program = new ExpressionCache().update(Expression.of(text), placeholders());
        UpdateResult result = program.apply(Map.of(), old, LATER);
        applied++;
        assertEquals(old.get("untouched"), result.item().get("untouched"), context(text));
        assertTrue(
            program.touchedTopLevel().containsAll(result.updatedOld().keySet()), context(text));
        assertTrue(
            program.touchedTopLevel().containsAll(result.updatedNew().keySet()), context(text));
        assertEquals(result, program.apply(Map.of(), old, LATER), context(text));
      } catch (ServiceException e) {
        assertTrue(e.type().status() == 400, context(text));
      }
    }
    assertTrue(applied > ROUNDS / 20, context("only " + applied + " updates applied"));
  }

  @Test
  void conditionOnJsonAgreesWithFullDecoding() {
    for (int i = 0; i < ROUNDS; i++) {
      Map<String, AttributeValue> item = expressions.item();
      Syntax syntax = expressions.condition(random.nextInt(2));
      Boolean expected = test(syntax, item);
      if (expected != null) {
        Binding binding = new Binding(ExpressionKind.CONDITION, placeholders());
        Condition condition = new Condition(ExpressionKind.CONDITION, syntax, binding);
        assertEquals(
            expected,
            condition.test(CanonicalJson.encode(item), LATER),
            context(printer.print(syntax) + " for " + item));
      }
    }
  }

  @Test
  void projectionOnJsonAgreesWithFullDecoding() {
    for (int i = 0; i < ROUNDS; i++) {
      Map<String, AttributeValue> item = expressions.item();
      int first = random.nextInt(3);
      List<Syntax.Path> paths =
          expressions.projection().paths().subList(first, random.nextInt(first, 3) + 1);
      String text = printer.print(new Syntax.Projected(paths));
      Projection projection = new ExpressionCache().projection(Expression.of(text), placeholders());
      assertEquals(
          CanonicalJson.encode(projection.apply(item, LATER)),
          projection.apply(CanonicalJson.encode(item), LATER),
          context(text + " of " + item));
    }
  }

  /** An update of one attribute may read the others, and leaves the rest as bytes. */
  @Test
  void updateOfNamedAttributesAgreesWithFullDecoding() {
    for (int i = 0; i < ROUNDS; i++) {
      Map<String, AttributeValue> old = expressions.item();
      Syntax.Clause clause = expressions.update().clauses().get(0);
      Syntax.Action action = clause.actions().get(random.nextInt(clause.actions().size()));
      String text =
          printer.print(
              new Syntax.Update(List.of(new Syntax.Clause(clause.kind(), List.of(action)))));
      StoredItem stored = StoredItem.of(ItemSize.of(old), CanonicalJson.encode(old));
      assertEquals(
          outcome(text, program -> StoredItem.of(program.apply(Map.of(), old, LATER).item())),
          outcome(
              text,
              program -> {
                Set<String> names = program.attributes().all();
                return stored.replace(
                    names, program.apply(Map.of(), stored.attributes(names), LATER).item());
              }),
          context(text + " of " + old));
    }
  }

  /** Returns the size and JSON of an update's result, or its error. */
  private String outcome(String text, Function<UpdateProgram, StoredItem> update) {
    try {
      StoredItem item =
          update.apply(new ExpressionCache().update(Expression.of(text), placeholders()));
      return item.size() + " " + item.json().utf8();
    } catch (ServiceException e) {
      return e.getMessage();
    }
  }

  @Test
  void projectionWithoutIndexesIsIdempotent() {
    for (int i = 0; i < ROUNDS; i++) {
      Map<String, AttributeValue> item = expressions.item();
      String text = printer.print(expressions.projection());
      Projection projection = new ExpressionCache().projection(Expression.of(text), placeholders());
      Map<String, AttributeValue> projected = projection.apply(item, LATER);
      assertTrue(item.keySet().containsAll(projected.keySet()), context(text));
      if (!text.contains("[")) {
        assertEquals(projected, projection.apply(projected, LATER), context(text + " of " + item));
      }
    }
  }

  @Test
  void malformedExpressionRaisesOnlyClientErrors() {
    for (int i = 0; i < ROUNDS; i++) {
      for (ExpressionKind kind : EnumSet.complementOf(EnumSet.of(ExpressionKind.STATEMENT))) {
        String text = mutated(printer.print(legal(kind)));
        assertTimeout(HANG_LIMIT, () -> evaluateIfValid(kind, text), () -> context(text));
      }
    }
  }

  private String mutated(String legal) {
    String alphabet = "()[]<>=,.:#+-_ \n09aZé\uD83D\u0000\"'";
    String[] words = {"AND", "or", "NOT", "(", "((", ")", "size(", "SET ", "[0]", ".a", ":0", "#0"};
    StringBuilder text = new StringBuilder(legal);
    for (int edits = 1 + random.nextInt(5); edits > 0; edits--) {
      int at = random.nextInt(text.length() + 1);
      switch (random.nextInt(3)) {
        case 0 -> text.delete(at, Math.min(text.length(), at + 1 + random.nextInt(4)));
        case 1 -> text.insert(at, words[random.nextInt(words.length)]);
        default -> text.insert(at, alphabet.charAt(random.nextInt(alphabet.length())));
      }
    }
    return text.toString();
  }

  private Syntax legal(ExpressionKind kind) {
    return switch (kind) {
      case STATEMENT -> throw new AssertionError(kind);
      case UPDATE -> expressions.update();
      case PROJECTION -> expressions.projection();
      case CONDITION, FILTER, QUERY_FILTER, KEY_CONDITION, SEARCH_CONDITION ->
          expressions.condition(2);
    };
  }

  private void evaluateIfValid(ExpressionKind kind, String text) {
    ExpressionCache cache = new ExpressionCache();
    Map<String, AttributeValue> item = expressions.item();
    try {
      switch (kind) {
        case UPDATE ->
            cache.update(Expression.of(text), placeholders()).apply(Map.of(), item, LATER);
        case SEARCH_CONDITION ->
            cache.searchCondition(Expression.of(text), placeholders()).test(item, LATER);
        case PROJECTION -> cache.projection(Expression.of(text), placeholders()).apply(item, LATER);
        case KEY_CONDITION -> cache.keyCondition(Expression.of(text), placeholders()).conditions();
        default -> cache.condition(kind, Expression.of(text), placeholders()).test(item, LATER);
      }
    } catch (ServiceException e) {
      assertEquals(400, e.type().status(), context(text));
    } catch (RuntimeException | Error e) {
      throw new AssertionError(context(text), e);
    }
  }

  @Test
  void deepExpressionFitsSmallStack() throws InterruptedException {
    String[] texts = {
      "(".repeat(4096),
      "(".repeat(2046) + "a<b" + ")".repeat(2046),
      "a < " + "size(".repeat(680) + "b" + ")".repeat(680),
      "a<b " + "and (a<b ".repeat(149) + ")".repeat(149),
      "NOT(".repeat(160) + "a<b" + ")".repeat(160),
      "NOT ".repeat(298) + "a<b",
      "NOT ".repeat(1000) + "a<b",
      "((".repeat(300) + "a)=b",
    };
    AtomicReference<Throwable> failure = new AtomicReference<>();
    Thread thread =
        new Thread(
            null,
            () -> {
              for (String text : texts) {
                evaluateIfValid(ExpressionKind.CONDITION, text);
              }
              evaluateIfValid(
                  ExpressionKind.UPDATE,
                  "SET a = " + "if_not_exists(b, ".repeat(160) + "c" + ")".repeat(160));
              evaluateIfValid(ExpressionKind.UPDATE, "SET a = " + "(".repeat(4000));
            },
            "small stack",
            512 * 1024);
    thread.setUncaughtExceptionHandler((t, e) -> failure.set(e));
    thread.start();
    thread.join(Duration.ofSeconds(30).toMillis());
    if (failure.get() != null) {
      throw new AssertionError("an expression failed where the stack is small", failure.get());
    }
    Assertions.assertFalse(thread.isAlive(), "expressions must be done within 30 s");
  }
}
