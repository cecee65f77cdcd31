package io.stillpoint.engine.dynamodb.partiql;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.backend.FanOut;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.catalog.TableAccess;
import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.dynamodb.DataPlane;
import io.stillpoint.engine.dynamodb.Operation;
import io.stillpoint.engine.dynamodb.capacity.CapacityReport;
import io.stillpoint.engine.item.read.ReadOffloader;
import io.stillpoint.engine.item.read.SharedReservation;
import io.stillpoint.engine.request.ApiOperation;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonWriter;
import io.stillpoint.protocol.model.BatchExecuteStatement;
import io.stillpoint.protocol.partiql.StatementCache;
import io.stillpoint.protocol.validation.KeyValidation;
import io.stillpoint.support.concurrent.Stages;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Maps BatchExecuteStatement requests and responses. The statements run concurrently and
 * independently, since each names a different item.
 */
public record BatchExecuteStatementOperation(
    DataPlane engine, TableAccess access, FanOut fanOut, StatementCache cache)
    implements Operation {
  @Override
  public Call parse(Caller caller, Json.Obj body) {
    BatchExecuteStatement request = BatchExecuteStatement.from(body);
    List<BatchEntry> entries =
        request.statements().stream().map(each -> new BatchEntry(cache, each)).toList();
    CapacityReport capacity = new CapacityReport(request.returnConsumedCapacity());
    List<BatchEntry> parsed = entries.stream().filter(entry -> entry.statement() != null).toList();
    StatementCall call =
        new StatementCall.Multiple(
            ApiOperation.BATCH_EXECUTE_STATEMENT,
            parsed.stream().map(BatchEntry::bound).toList(),
            parsed.stream().map(BatchEntry::callPart).toList(),
            context ->
                plan(entries, context)
                    .thenCompose(planned ->
                        run(
                            entries,
                            capacity,
                            context.reporting(request.returnConsumedCapacity()))));
    if (call.mixesReadsAndWrites()) {
      throw ServiceException.validation(
          "Read and write requests together in the same batch is not supported.");
    }
    return call;
  }

  /** Plans one table's statements in order, so that only the first has to look the table up. */
  private CompletionStage<?> plan(List<BatchEntry> entries, CallContext context) {
    return fanOut.map(
        List.copyOf(byTable(entries).values()),
        ofTable -> Stages.inOrder(ofTable, entry -> entry.plan(access, context)));
  }

  private static Map<String, List<BatchEntry>> byTable(List<BatchEntry> entries) {
    return entries.stream()
        .filter(entry -> entry.statement() != null)
        .collect(
            Collectors.groupingBy(
                entry -> entry.bound().table().name(), LinkedHashMap::new, Collectors.toList()));
  }

  private CompletionStage<Bytes> run(
      List<BatchEntry> entries, CapacityReport capacity, CallContext context) {

    KeyValidation.checkDistinct(
        entries.stream().map(BatchEntry::address).filter(Objects::nonNull).toList(),
        KeyValidation.DUPLICATE_KEYS);
    SharedReservation shared =
        new SharedReservation(context.memory(), new ReadOffloader(access.workers()));
    Function<BatchEntry, CompletionStage<Void>> execute =
        entry -> entry.execute(engine, capacity, shared, context);
    CompletionStage<?> executed =
        entries.stream().anyMatch(BatchEntry::isRead)
            ? engine.reader().readConcurrently(entries, execute)
            : fanOut.map(entries, execute);
    return executed.thenApply(done -> {
      JsonWriter out = new JsonWriter().object().name("Responses").array();
      entries.forEach(entry -> entry.writeTo(out));
      context.memory().resize(out.length());
      capacity.orderBy(byTable(entries).keySet());
      capacity.writeArray(out.endArray());
      return out.endObject().toBytes();
    });
  }
}
