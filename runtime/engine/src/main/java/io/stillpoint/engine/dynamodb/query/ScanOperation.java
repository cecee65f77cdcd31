package io.stillpoint.engine.dynamodb.query;

import io.stillpoint.api.storage.KeyRange;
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
import io.stillpoint.protocol.expression.ExpressionKind;
import io.stillpoint.protocol.expression.Projection;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.model.Scan;
import java.util.List;

/** Maps Scan requests to {@link RangeReader#scan}. */
public record ScanOperation(DataPlane engine) implements Operation {
  @Override
  public Call parse(Caller caller, Json.Obj body) {
    Scan request = Scan.from(body);
    RequestExpressions binder = engine.binder(request.attributes());
    Condition filter = binder.condition(ExpressionKind.FILTER, request.filterExpression());
    Projection projection = binder.projection(request.projectionExpression());
    binder.requireAllUsed();
    KeyRange.Segment segment =
        request.totalSegments() > 1
            ? new KeyRange.Segment(request.segment(), request.totalSegments())
            : null;
    PageSpec spec =
        new PageSpec(
            request.table(),
            request.indexName(),
            request.consistentRead(),
            request.select(),
            filter,
            /* requiresProjectedFilter= */ false,
            projection,
            request.limit(),
            request.exclusiveStartKey());
    return Call.of(
        List.of(request.table()),
        () -> List.of(ItemAccesses.of(request.returnConsumedCapacity()).scan(spec)),
        context ->
            engine
                .ranges()
                .scan(spec, segment, context.reporting(request.returnConsumedCapacity()))
                .thenApply(page -> {
                  CapacityReport capacity = new CapacityReport(request.returnConsumedCapacity());
                  capacity.addScanPage(spec, page, segment);
                  return PageResponse.of(page, capacity);
                }));
  }
}
