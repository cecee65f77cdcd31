package io.stillpoint.engine.dynamodb;

import io.stillpoint.engine.expression.Expression;
import io.stillpoint.engine.expression.ExpressionCache;
import io.stillpoint.engine.expression.Projection;
import io.stillpoint.engine.model.ExpressionAttributes;
import io.stillpoint.engine.read.CollectionSizes;
import io.stillpoint.engine.read.ItemReader;
import io.stillpoint.engine.read.RangeReader;
import io.stillpoint.engine.write.ItemWriter;
import io.stillpoint.engine.write.TransactionWriter;

/**
 * The executors and caches that the item, query, batch and transaction operations share.
 * Thread-safe.
 */
public record DataPlane(
    ItemReader reader,
    RangeReader ranges,
    ItemWriter writer,
    TransactionWriter transactions,
    CollectionSizes collections,
    ExpressionCache expressions) {
  /** Returns a binder for the expressions that share the given placeholders. */
  public RequestExpressions binder(ExpressionAttributes attributes) {
    return new RequestExpressions(expressions, attributes);
  }

  /** Binds a projection that is the only expression of its request. Returns null for null. */
  public Projection bindProjection(Expression source, ExpressionAttributes attributes) {
    RequestExpressions binder = binder(attributes);
    Projection projection = binder.projection(source);
    binder.requireAllUsed();
    return projection;
  }
}
