package io.stillpoint.engine.dynamodb.query;

import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.dynamodb.DataPlane;
import io.stillpoint.engine.dynamodb.ItemAccesses;
import io.stillpoint.engine.dynamodb.Operation;
import io.stillpoint.engine.dynamodb.RequestExpressions;
import io.stillpoint.engine.dynamodb.capacity.CapacityReport;
import io.stillpoint.engine.item.read.PageSpec;
import io.stillpoint.engine.item.read.RangeReader;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.protocol.expression.Condition;
import io.stillpoint.protocol.expression.Expression;
import io.stillpoint.protocol.expression.ExpressionKind;
import io.stillpoint.protocol.expression.KeyConditionExpression;
import io.stillpoint.protocol.expression.KeyConditions;
import io.stillpoint.protocol.expression.Projection;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.model.Query;
import java.util.List;

/** Maps Query requests to {@link RangeReader#query}. */
public record QueryOperation(DataPlane engine) implements Operation {
  @Override
  public Call parse(Caller caller, Json.Obj body) {
    Query request = Query.from(body);
    RequestExpressions binder = engine.binder(request.attributes());
    KeyConditionExpression keyCondition = binder.keyCondition(request.keyConditionExpression());
    ExpressionKind filterKind =
        request.filterExpression() instanceof Expression.Tree
            ? ExpressionKind.QUERY_FILTER
            : ExpressionKind.FILTER;
    Condition filter = binder.condition(filterKind, request.filterExpression());
    Projection projection = binder.projection(request.projectionExpression());
    binder.requireAllUsed();
    KeyConditions keys = keyCondition.conditions();
    boolean descending = !request.scanIndexForward();
    PageSpec spec =
        new PageSpec(
            request.table(),
            request.indexName(),
            request.consistentRead(),
            request.select(),
            filter,
            /* requiresProjectedFilter= */ true,
            projection,
            request.limit(),
            request.exclusiveStartKey());
    return Call.of(
        List.of(request.table()),
        () -> List.of(ItemAccesses.of(request.returnConsumedCapacity()).query(spec, keys)),
        context ->
            engine
                .ranges()
                .query(spec, keys, descending, context.reporting(request.returnConsumedCapacity()))
                .thenApply(page -> {
                  CapacityReport capacity = new CapacityReport(request.returnConsumedCapacity());
                  capacity.addPage(spec, page);
                  return PageResponse.of(page, capacity);
                }));
  }
}
