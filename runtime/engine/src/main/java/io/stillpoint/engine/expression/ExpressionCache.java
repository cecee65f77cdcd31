package io.stillpoint.engine.expression;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.util.List;

/**
 * Parses expressions, caches their syntax trees, and binds them to a request's placeholders.
 *
 * <p>The cache holds about {@value #MAX_ENTRIES} expressions of at most 4 KB each. Invalid
 * expressions are not cached. Thread-safe.
 */
public final class ExpressionCache {
  private static final int MAX_ENTRIES = 2_000;

  private record Key(ExpressionKind kind, String text) {}

  // Eviction runs on the calling thread: a common-pool thread could keep this bundle loaded.
  private final Cache<Key, Syntax> parsed =
      Caffeine.newBuilder().maximumSize(MAX_ENTRIES).executor(Runnable::run).build();

  /**
   * Binds a ConditionExpression or FilterExpression.
   *
   * @param kind {@link ExpressionKind#CONDITION} or {@link ExpressionKind#FILTER}
   * @throws io.stillpoint.engine.error.ServiceException if the expression is invalid
   */
  public Condition condition(ExpressionKind kind, String text, Placeholders placeholders) {
    if (kind != ExpressionKind.CONDITION && kind != ExpressionKind.FILTER) {
      throw new IllegalArgumentException(kind + " is not a condition or filter expression");
    }
    Syntax expression = parse(kind, text);
    Binding binding = new Binding(kind, placeholders);
    var test = new ConditionBinder(binding).condition(expression);
    return new Condition(test, binding.attributes());
  }

  /**
   * Binds an UpdateExpression.
   *
   * @throws io.stillpoint.engine.error.ServiceException if the expression is invalid
   */
  public UpdateProgram update(String text, Placeholders placeholders) {
    Syntax expression = parse(ExpressionKind.UPDATE, text);
    Binding binding = new Binding(ExpressionKind.UPDATE, placeholders);
    return new UpdateBinder(binding).bind((Syntax.Update) expression);
  }

  /**
   * Binds a ProjectionExpression.
   *
   * @throws io.stillpoint.engine.error.ServiceException if the expression is invalid
   */
  public Projection projection(String text, Placeholders placeholders) {
    Syntax.Projected expression = (Syntax.Projected) parse(ExpressionKind.PROJECTION, text);
    Binding binding = new Binding(ExpressionKind.PROJECTION, placeholders);
    List<DocumentPath> paths = expression.paths().stream().map(binding::path).toList();
    return new Projection(PathTree.of(paths, binding), binding.attributes());
  }

  /**
   * Binds a KeyConditionExpression.
   *
   * @throws io.stillpoint.engine.error.ServiceException if the expression is invalid
   */
  public KeyConditionExpression keyCondition(String text, Placeholders placeholders) {
    Syntax expression = parse(ExpressionKind.KEY_CONDITION, text);
    Binding binding = new Binding(ExpressionKind.KEY_CONDITION, placeholders);
    new ConditionBinder(binding).condition(expression);
    return new KeyConditionExpression(expression, binding);
  }

  private Syntax parse(ExpressionKind kind, String text) {
    return parsed.get(new Key(kind, text), key -> Parser.parse(key.kind(), key.text()));
  }

  /** Returns the approximate number of cached expressions. */
  long size() {
    return parsed.estimatedSize();
  }
}
