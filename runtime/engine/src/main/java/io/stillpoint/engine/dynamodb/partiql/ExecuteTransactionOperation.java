package io.stillpoint.engine.dynamodb.partiql;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.catalog.TableAccess;
import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.dynamodb.DataPlane;
import io.stillpoint.engine.dynamodb.Operation;
import io.stillpoint.engine.dynamodb.capacity.CapacityReport;
import io.stillpoint.engine.dynamodb.capacity.CapacityUnits;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.engine.error.TransactionCanceledException;
import io.stillpoint.engine.error.TransactionCanceledException.Reason;
import io.stillpoint.engine.json.Json;
import io.stillpoint.engine.json.JsonWriter;
import io.stillpoint.engine.memory.MemoryBudget;
import io.stillpoint.engine.model.ExecuteTransaction;
import io.stillpoint.engine.model.ReturnValues;
import io.stillpoint.engine.model.StatementRequest;
import io.stillpoint.engine.partiql.BoundStatement;
import io.stillpoint.engine.partiql.Statement;
import io.stillpoint.engine.partiql.StatementCache;
import io.stillpoint.engine.read.ReadItem;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.write.Transaction;
import io.stillpoint.format.item.ItemSize;
import io.stillpoint.format.table.TableDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/** Maps ExecuteTransaction requests to a read transaction or a write transaction. */
public record ExecuteTransactionOperation(
    DataPlane engine, TableAccess access, StatementCache cache) implements Operation {
  @Override
  public Call parse(Caller caller, Json.Obj body) {
    ExecuteTransaction request = ExecuteTransaction.from(body);
    List<BoundStatement> statements = new ArrayList<>();
    for (StatementRequest each : request.statements()) {
      try {
        statements.add(bind(each));
      } catch (ServiceException e) {
        throw invalidAt(statements.size(), e);
      }
    }
    Transaction.checkPayload(
        statements.stream()
            .flatMap(each -> each.values().values().stream())
            .mapToLong(ItemSize::of)
            .sum());
    StatementCall call =
        new StatementCall.Blocking(
            statements,
            (deadline, memory) ->
                statements.get(0).isSelect()
                    ? read(caller.account(), request, statements, memory, deadline)
                    : write(caller.account(), request, statements, deadline));
    if (call.mixesReadsAndWrites()) {
      throw ServiceException.validation(
          "ExecuteTransaction API does not support both read and write operations in the same request.");
    }
    return call;
  }

  @Override
  public long extraMemory(Json.Obj body) {
    return StatementRequest.estimateMemory(body, "TransactStatements");
  }

  private BoundStatement bind(StatementRequest request) {
    BoundStatement statement = cache.bind(request);
    if (statement.syntax().returning() != ReturnValues.NONE) {
      throw ServiceException.validation("RETURNING clause is not supported in ExecuteTransaction.");
    }
    if (statement.syntax() instanceof Statement.Select select && select.index() != null) {
      throw ServiceException.validation("Reads on indices are not supported within transactions.");
    }
    return statement;
  }

  private Bytes read(
      String account,
      ExecuteTransaction request,
      List<BoundStatement> statements,
      MemoryBudget.Reservation memory,
      Deadline deadline) {
    List<PointRead> reads =
        plan(
            account,
            statements,
            (statement, table) -> PointRead.require(statement, table, "ExecuteTransaction"),
            deadline);
    List<ReadItem> items =
        engine
            .reader()
            .getTransaction(
                account, reads.stream().map(PointRead::lookup).toList(), memory, deadline);
    CapacityReport capacity = new CapacityReport(request.returnConsumedCapacity());
    JsonWriter out = new JsonWriter().object().name("Responses").array();
    for (int i = 0; i < items.size(); i++) {
      Bytes item = reads.get(i).result(items.get(i));
      out.object();
      if (item != null) {
        out.name("Item").raw(item);
      }
      out.endObject();
      capacity.addRead(
          statements.get(i).table(),
          null,
          CapacityUnits.Access.TRANSACTIONAL_READ,
          items.get(i).size());
    }
    capacity.writeArray(out.endArray());
    return out.endObject().toBytes();
  }

  private Bytes write(
      String account,
      ExecuteTransaction request,
      List<BoundStatement> statements,
      Deadline deadline) {
    List<Transaction.Step> steps =
        plan(account, statements, PointWrite::of, deadline).stream()
            .map(write -> new Transaction.Step(write.table(), write.action()))
            .toList();
    String token = request.clientRequestToken();
    Bytes digest =
        token == null
            ? null
            : statements.stream()
                .map(BoundStatement::digest)
                .reduce(Bytes.EMPTY, Bytes::concat)
                .sha256();
    CapacityReport capacity = new CapacityReport(request.returnConsumedCapacity());
    Transaction transaction = new Transaction(steps, token, digest, capacity.isRequested());
    capacity.addTransaction(
        transaction, engine.transactions().write(account, transaction, deadline));
    JsonWriter out = new JsonWriter().object().name("Responses").array().endArray();
    capacity.writeArray(out);
    return out.endObject().toBytes();
  }

  private <T> List<T> plan(
      String account,
      List<BoundStatement> statements,
      BiFunction<BoundStatement, TableDefinition, T> planner,
      Deadline deadline) {
    List<T> plans = new ArrayList<>();
    for (BoundStatement statement : statements) {
      try {
        plans.add(
            access.plan(
                account,
                statement.table(),
                deadline,
                table -> planner.apply(statement, table.definition())));
      } catch (ServiceException e) {
        throw switch (e.type()) {
          case VALIDATION -> invalidAt(plans.size(), e);
          case RESOURCE_NOT_FOUND ->
              TransactionCanceledException.of(
                  statements.size(), i -> i == plans.size() ? Reason.of(e) : Reason.NONE);
          default -> e;
        };
      }
    }
    return plans;
  }

  private static ServiceException invalidAt(int position, ServiceException error) {
    return ServiceException.validation(
        "Validation failed in TransactStatements[" + position + "]: " + error.getMessage());
  }
}
