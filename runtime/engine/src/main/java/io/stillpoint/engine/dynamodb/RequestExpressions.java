package io.stillpoint.engine.dynamodb;

import io.stillpoint.engine.expression.Condition;
import io.stillpoint.engine.expression.ExpressionCache;
import io.stillpoint.engine.expression.ExpressionKind;
import io.stillpoint.engine.expression.KeyConditionExpression;
import io.stillpoint.engine.expression.Placeholders;
import io.stillpoint.engine.expression.Projection;
import io.stillpoint.engine.expression.UpdateProgram;
import io.stillpoint.engine.model.ExpressionAttributes;
import io.stillpoint.engine.model.ReturnValuesOnConditionCheckFailure;
import io.stillpoint.engine.write.Precondition;

/**
 * Binds the expressions of one request to its placeholders, and tracks which placeholders they use.
 * Not thread-safe.
 */
public final class RequestExpressions {
  private final ExpressionCache cache;
  private final Placeholders placeholders;

  RequestExpressions(ExpressionCache cache, ExpressionAttributes attributes) {
    this.cache = cache;
    this.placeholders = new Placeholders(attributes.names(), attributes.values());
  }

  /** Binds the expression, or returns null if the text is null. */
  public Condition condition(ExpressionKind kind, String text) {
    return text == null ? null : cache.condition(kind, text, placeholders);
  }

  /** Binds a {@code ConditionExpression}. Null text yields a precondition that is always met. */
  public Precondition precondition(String text, ReturnValuesOnConditionCheckFailure onFailure) {
    return new Precondition(
        condition(ExpressionKind.CONDITION, text),
        onFailure == ReturnValuesOnConditionCheckFailure.ALL_OLD);
  }

  /** Binds the expression, or returns null if the text is null. */
  public Projection projection(String text) {
    return text == null ? null : cache.projection(text, placeholders);
  }

  /** Binds the expression, or returns null if the text is null. */
  public UpdateProgram update(String text) {
    return text == null ? null : cache.update(text, placeholders);
  }

  public KeyConditionExpression keyCondition(String text) {
    return cache.keyCondition(text, placeholders);
  }

  /**
   * Rejects unused placeholders. Call this after binding the last expression.
   *
   * @throws io.stillpoint.engine.error.ServiceException VALIDATION, naming the unused placeholders
   */
  public void requireAllUsed() {
    placeholders.requireAllUsed();
  }
}
