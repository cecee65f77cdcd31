package io.stillpoint.engine.dynamodb.partiql;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.catalog.TableAccess;
import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.dynamodb.DataPlane;
import io.stillpoint.engine.dynamodb.Operation;
import io.stillpoint.engine.dynamodb.capacity.CapacityReport;
import io.stillpoint.engine.item.read.ReadOffloader;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonWriter;
import io.stillpoint.protocol.memory.MemoryBudget;
import io.stillpoint.protocol.model.BatchExecuteStatement;
import io.stillpoint.protocol.model.StatementRequest;
import io.stillpoint.protocol.partiql.StatementCache;
import io.stillpoint.protocol.validation.KeyValidation;
import io.stillpoint.support.concurrent.Stages;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;

/**
 * Maps BatchExecuteStatement requests and responses. The statements run in order, independently.
 */
public record BatchExecuteStatementOperation(
    DataPlane engine, TableAccess access, StatementCache cache) implements Operation {
  @Override
  public Call parse(Caller caller, Json.Obj body) {
    BatchExecuteStatement request = BatchExecuteStatement.from(body);
    List<BatchEntry> entries =
        request.statements().stream().map(each -> new BatchEntry(cache, each)).toList();
    CapacityReport capacity = new CapacityReport(request.returnConsumedCapacity());
    StatementCall call =
        new StatementCall.Multiple(
            entries.stream().map(BatchEntry::statement).filter(Objects::nonNull).toList(),
            (deadline, memory) ->
                Stages.inOrder(entries, entry -> entry.plan(access, caller.account(), deadline))
                    .thenCompose(
                        planned -> run(caller.account(), entries, capacity, memory, deadline)));
    if (call.mixesReadsAndWrites()) {
      throw ServiceException.validation(
          "Read and write requests together in the same batch is not supported.");
    }
    return call;
  }

  @Override
  public long extraMemory(Json.Obj body) {
    return StatementRequest.estimateMemory(body, "Statements");
  }

  private CompletionStage<Bytes> run(
      String account,
      List<BatchEntry> entries,
      CapacityReport capacity,
      MemoryBudget.Reservation memory,
      Deadline deadline) {

    KeyValidation.checkDistinct(
        entries.stream().map(BatchEntry::address).filter(Objects::nonNull).toList(),
        KeyValidation.DUPLICATE_KEYS);
    JsonWriter out = new JsonWriter().object().name("Responses").array();
    ReadOffloader offloader = new ReadOffloader(access.workers());
    return Stages.inOrder(
            entries,
            entry ->
                entry
                    .execute(engine, offloader, account, capacity, memory, deadline)
                    .thenRun(
                        () -> {
                          entry.writeTo(out);
                          memory.resize(out.length());
                        }))
        .thenApply(
            executed -> {
              capacity.writeArray(out.endArray());
              return out.endObject().toBytes();
            });
  }
}
