package io.stillpoint.engine.dynamodb.query;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.dynamodb.Access;
import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.dynamodb.DataPlane;
import io.stillpoint.engine.dynamodb.Operation;
import io.stillpoint.engine.dynamodb.RequestExpressions;
import io.stillpoint.engine.dynamodb.capacity.CapacityUnits;
import io.stillpoint.engine.item.read.SearchResult;
import io.stillpoint.engine.item.read.SearchSpec;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.format.entry.VectorEntry;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.expression.Projection;
import io.stillpoint.protocol.expression.SearchCondition;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonWriter;
import io.stillpoint.protocol.model.ReturnConsumedCapacity;
import io.stillpoint.protocol.model.SearchVectors;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Maps SearchVectors requests to {@link RangeReader#search}. A search has none of DynamoDB's
 * condition keys (Developer Guide, "Vector search", "Security and access control").
 */
public record SearchVectorsOperation(DataPlane engine) implements Operation {
  /** Developer Guide, "Vector search". There is no second page, so a larger result is an error. */
  private static final int MAX_RESPONSE_BYTES = 16 << 20;

  @Override
  public Call parse(Caller caller, Json.Obj body) {
    SearchVectors request = SearchVectors.from(body);
    RequestExpressions binder = engine.binder(request.attributes());
    Projection projection = binder.projection(request.projectionExpression());
    SearchCondition condition = binder.searchCondition(request.conditionExpression());
    binder.requireAllUsed();
    SearchSpec spec =
        new SearchSpec(
            request.table(),
            request.indexName(),
            request.vector(),
            request.topK(),
            condition,
            projection,
            request.returnConsumedCapacity() != ReturnConsumedCapacity.NONE);
    return Call.of(
        List.of(request.table()),
        () -> List.of(Access.index("SearchVectors", spec.table(), spec.indexName())),
        context ->
            engine
                .ranges()
                .search(spec, context)
                .thenApply(result ->
                    response(result, projection, request.returnConsumedCapacity(), context)));
  }

  private static Bytes response(
      SearchResult result,
      @Nullable Projection projection,
      ReturnConsumedCapacity returnCapacity,
      CallContext context) {
    JsonWriter out = new JsonWriter().object().name("SearchResults").array();
    for (SearchResult.Match match : result.matches()) {
      out.object().name("Item");
      if (match.vector().isEmpty()) {
        out.raw(match.json());
      } else {
        writeWithVector(
            out, match, result.vectorAttribute(), requireNonNull(projection), context.deadline());
      }
      out.name("Score").raw(Bytes.utf8(Double.toString(match.score()))).endObject();
      if (out.length() > MAX_RESPONSE_BYTES) {
        throw ServiceException.validation(
            "The search results exceed the maximum response size of 16 MB. Lower TopK, or select"
                + " fewer attributes with ProjectionExpression.");
      }
      // A vector is about five times as long in JSON.
      context.memory().ensure(out.length());
    }
    out.endArray();
    if (returnCapacity != ReturnConsumedCapacity.NONE) {
      out.name("ConsumedCapacity").object();
      out.member("VectorSearchRequestBytes", CapacityUnits.vectorBytes(result.billedBytes()))
          .endObject();
    }
    return out.endObject().toBytes();
  }

  /** Writes an item and the selected elements of its vector, which always have a decimal point. */
  private static void writeWithVector(
      JsonWriter out,
      SearchResult.Match match,
      String attribute,
      Projection projection,
      Deadline deadline) {
    out.object();
    CanonicalJson.decodeItem(match.json()).forEach((name, value) -> out.name(name).value(value));
    if (projection
            .apply(Map.of(attribute, VectorEntry.decode(match.vector())), deadline)
            .get(attribute)
        instanceof AttributeValue.L list) {
      out.name(attribute).object().name("L").array();
      for (AttributeValue element : list.values()) {
        BigDecimal number = ((AttributeValue.N) element).value();
        out.object()
            .member("N", number.setScale(Math.max(1, number.scale())).toPlainString())
            .endObject();
      }
      out.endArray().endObject();
    }
    out.endObject();
  }
}
