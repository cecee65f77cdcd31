package io.stillpoint.engine.dynamodb;

import io.stillpoint.engine.item.read.CollectionSizes;
import io.stillpoint.engine.item.read.ItemReader;
import io.stillpoint.engine.item.read.RangeReader;
import io.stillpoint.engine.item.write.ItemWriter;
import io.stillpoint.engine.item.write.TransactionWriter;
import io.stillpoint.protocol.expression.Expression;
import io.stillpoint.protocol.expression.ExpressionCache;
import io.stillpoint.protocol.expression.Projection;
import io.stillpoint.protocol.model.ExpressionAttributes;
import org.jspecify.annotations.Nullable;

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
  public @Nullable Projection bindProjection(
      @Nullable Expression source, ExpressionAttributes attributes) {
    RequestExpressions binder = binder(attributes);
    Projection projection = binder.projection(source);
    binder.requireAllUsed();
    return projection;
  }
}
