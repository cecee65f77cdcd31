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
import io.stillpoint.engine.write.Check;

/**
 * The expressions of one request: bound one after the other, then checked for placeholders that
 * none of them used. Not thread-safe.
 */
public final class RequestExpressions {
  private final ExpressionCache cache;
  private final Placeholders placeholders;

  RequestExpressions(ExpressionCache cache, ExpressionAttributes attributes) {
    this.cache = cache;
    this.placeholders = new Placeholders(attributes.names(), attributes.values());
  }

  /** Null for null. */
  public Condition condition(ExpressionKind kind, String text) {
    return text == null ? null : cache.condition(kind, text, placeholders);
  }

  /**
   * A ConditionExpression, which may be none.
   *
   * @param text null for none
   */
  public Check check(String text, ReturnValuesOnConditionCheckFailure onFailure) {
    return new Check(
        condition(ExpressionKind.CONDITION, text),
        onFailure == ReturnValuesOnConditionCheckFailure.ALL_OLD);
  }

  /** Null for null. */
  public Projection projection(String text) {
    return text == null ? null : cache.projection(text, placeholders);
  }

  /** Null for null. */
  public UpdateProgram update(String text) {
    return text == null ? null : cache.update(text, placeholders);
  }

  public KeyConditionExpression keyCondition(String text) {
    return cache.keyCondition(text, placeholders);
  }

  /**
   * To be called after the last expression.
   *
   * @throws io.stillpoint.engine.error.ServiceException naming placeholders that none used
   */
  public void requireAllUsed() {
    placeholders.requireAllUsed();
  }
}
