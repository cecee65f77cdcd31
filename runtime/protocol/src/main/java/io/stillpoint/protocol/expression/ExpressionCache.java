package io.stillpoint.protocol.expression;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.util.List;

/**
 * Parses expressions, caches their syntax trees, and binds them to a request's placeholders.
 *
 * <p>Invalid expressions are not cached. Thread-safe.
 */
public final class ExpressionCache {
  /** A syntax tree takes up to 100 bytes for each character of its text. */
  private static final int MAX_CHARACTERS = 128 * 1024;

  /** The overhead of an entry, in characters. */
  private static final int ENTRY_CHARACTERS = 64;

  private record Key(ExpressionKind kind, String text) {}

  // Eviction runs on the calling thread: a common-pool thread could keep this bundle loaded.
  private final Cache<Key, Syntax> parsed =
      Caffeine.newBuilder()
          .maximumWeight(MAX_CHARACTERS)
          .weigher((Key key, Syntax tree) -> ENTRY_CHARACTERS + key.text().length())
          .executor(Runnable::run)
          .build();

  /**
   * Binds a ConditionExpression or FilterExpression.
   *
   * @param kind {@link ExpressionKind#CONDITION} or a kind of filter
   * @throws io.stillpoint.protocol.error.ServiceException if the expression is invalid
   */
  public Condition condition(ExpressionKind kind, Expression source, Placeholders placeholders) {
    if (kind != ExpressionKind.CONDITION
        && kind != ExpressionKind.FILTER
        && kind != ExpressionKind.QUERY_FILTER) {
      throw new IllegalArgumentException(kind + " is not a condition or filter expression");
    }
    return new Condition(kind, parse(kind, source), new Binding(kind, placeholders));
  }

  /**
   * Binds an UpdateExpression.
   *
   * @throws io.stillpoint.protocol.error.ServiceException if the expression is invalid
   */
  public UpdateProgram update(Expression source, Placeholders placeholders) {
    Syntax expression = parse(ExpressionKind.UPDATE, source);
    Binding binding = new Binding(ExpressionKind.UPDATE, placeholders);
    return new UpdateBinder(binding).bind((Syntax.Update) expression);
  }

  /**
   * Binds a ProjectionExpression.
   *
   * @throws io.stillpoint.protocol.error.ServiceException if the expression is invalid
   */
  public Projection projection(Expression source, Placeholders placeholders) {
    Syntax.Projected expression = (Syntax.Projected) parse(ExpressionKind.PROJECTION, source);
    Binding binding = new Binding(ExpressionKind.PROJECTION, placeholders);
    List<DocumentPath> paths = expression.paths().stream().map(binding::path).toList();
    return new Projection(PathTree.of(paths, binding), binding);
  }

  /**
   * Binds a KeyConditionExpression.
   *
   * @throws io.stillpoint.protocol.error.ServiceException if the expression is invalid
   */
  public KeyConditionExpression keyCondition(Expression source, Placeholders placeholders) {
    Syntax expression = parse(ExpressionKind.KEY_CONDITION, source);
    Binding binding = new Binding(ExpressionKind.KEY_CONDITION, placeholders);
    new ConditionBinder(binding).condition(expression);
    return new KeyConditionExpression(expression, binding);
  }

  /**
   * Binds a SearchConditionExpression.
   *
   * @throws io.stillpoint.protocol.error.ServiceException if the expression is invalid
   */
  public SearchCondition searchCondition(Expression source, Placeholders placeholders) {
    ExpressionKind kind = ExpressionKind.SEARCH_CONDITION;
    return new SearchCondition(parse(kind, source), new Binding(kind, placeholders));
  }

  private Syntax parse(ExpressionKind kind, Expression source) {
    if (source instanceof Expression.Tree tree) {
      return tree.root();
    }
    String text = ((Expression.Text) source).text();
    return parsed.get(new Key(kind, text), key -> Parser.parse(key.kind(), key.text()));
  }

  /** Returns the approximate number of cached expressions. */
  long size() {
    return parsed.estimatedSize();
  }
}
