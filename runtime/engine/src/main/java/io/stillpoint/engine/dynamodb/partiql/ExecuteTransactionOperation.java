package io.stillpoint.engine.dynamodb.partiql;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.catalog.TableAccess;
import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.dynamodb.CallPart;
import io.stillpoint.engine.dynamodb.DataPlane;
import io.stillpoint.engine.dynamodb.Operation;
import io.stillpoint.engine.dynamodb.authorization.AccessDeniedException;
import io.stillpoint.engine.dynamodb.capacity.CapacityReport;
import io.stillpoint.engine.dynamodb.capacity.CapacityUnits;
import io.stillpoint.engine.item.read.KeyLookup;
import io.stillpoint.engine.item.read.ReadItem;
import io.stillpoint.engine.item.write.Transaction;
import io.stillpoint.engine.request.ApiOperation;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.format.item.ItemSize;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.TransactionCanceledException;
import io.stillpoint.protocol.error.TransactionCanceledException.Reason;
import io.stillpoint.protocol.expression.Projection;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonWriter;
import io.stillpoint.protocol.model.ExecuteTransaction;
import io.stillpoint.protocol.model.ReturnValues;
import io.stillpoint.protocol.model.StatementRequest;
import io.stillpoint.protocol.partiql.BoundStatement;
import io.stillpoint.protocol.partiql.Statement;
import io.stillpoint.protocol.partiql.StatementCache;
import io.stillpoint.protocol.partiql.StatementParameters;
import io.stillpoint.support.concurrent.Stages;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Supplier;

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
        // An invalid parameter of any statement comes first, and without the statement's index.
        request.statements().forEach(any -> StatementParameters.check(any.parameters()));
        throw invalidAt(statements.size(), e);
      }
    }
    Transaction.checkPayload(
        statements.stream()
            .flatMap(each -> each.values().values().stream())
            .mapToLong(ItemSize::of)
            .sum());
    List<CallPart> parts = statements.stream().map(statement -> new CallPart()).toList();
    Call.Body run =
        context ->
            statements.get(0).isSelect()
                ? read(request, statements, context)
                : plan(statements, PointWrite::of, context)
                    .thenCompose(writes -> write(request, statements, writes, context));
    StatementCall call =
        new StatementCall.Multiple(
            ApiOperation.EXECUTE_TRANSACTION,
            statements,
            parts,
            context -> cancelIfDenied(parts, () -> run.run(context)));
    if (call.mixesReadsAndWrites()) {
      throw ServiceException.validation(
          "ExecuteTransaction API does not support both read and write operations in the same request.");
    }
    return call;
  }

  /** Starts a transaction unless a statement is denied. The guard may still deny one later. */
  private static CompletionStage<Bytes> cancelIfDenied(
      List<CallPart> parts, Supplier<CompletionStage<Bytes>> transaction) {
    return Stages.recover(
        Stages.call(() -> {
          parts.forEach(CallPart::requireAllowed);
          return transaction.get();
        }),
        failure -> {
          if (!(failure instanceof AccessDeniedException denial)) {
            throw failure;
          }
          requireNonNull(denial.part()).deny(denial);
          throw TransactionCanceledException.of(
              parts.size(), i -> Reason.of(parts.get(i).denial()));
        });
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

  private CompletionStage<Bytes> read(
      ExecuteTransaction request, List<BoundStatement> statements, CallContext context) {
    return plan(statements, ExecuteTransactionOperation::planRead, context)
        .thenCompose(reads ->
            engine
                .reader()
                .getTransaction(
                    reads.stream().map(PointRead::lookup).toList(),
                    context.reporting(request.returnConsumedCapacity()))
                .thenApply(items -> response(request, reads, items)));
  }

  /** Unlike other reads, one in a transaction returns {@code a.b} inside the map {@code a}. */
  private static PointRead planRead(BoundStatement statement, TableDefinition table) {
    PointRead read = PointRead.require(statement, table, "ExecuteTransaction");
    KeyLookup lookup = read.lookup();
    if (lookup.projection() == null || lookup.projection().attributes().nested().isEmpty()) {
      return read;
    }
    Projection nested = statement.binder().paths(((Statement.Select) statement.syntax()).columns());
    return new PointRead(new KeyLookup(lookup.table(), lookup.keys(), nested, lookup.consistent()));
  }

  private static Bytes response(
      ExecuteTransaction request, List<PointRead> reads, List<ReadItem> items) {
    CapacityReport capacity = new CapacityReport(request.returnConsumedCapacity());
    JsonWriter out = new JsonWriter().object().name("Responses").array();
    for (int i = 0; i < items.size(); i++) {
      Bytes item = items.get(i).json();
      out.object();
      if (item != null) {
        out.name("Item").raw(item);
      }
      out.endObject();
      capacity.addRead(
          reads.get(i).lookup().table(),
          null,
          CapacityUnits.Access.TRANSACTIONAL_READ,
          items.get(i).size());
    }
    capacity.writeArray(out.endArray());
    return out.endObject().toBytes();
  }

  private CompletionStage<Bytes> write(
      ExecuteTransaction request,
      List<BoundStatement> statements,
      List<PointWrite> writes,
      CallContext context) {
    List<Transaction.Step> steps =
        writes.stream().map(write -> new Transaction.Step(write.table(), write.action())).toList();
    CapacityReport capacity = new CapacityReport(request.returnConsumedCapacity());
    Transaction transaction =
        new Transaction(
            steps, StatementDigest.tokenOf(request, statements), capacity.isRequested());
    return engine
        .transactions()
        .write(transaction, context)
        .thenApply(result -> {
          capacity.addTransaction(transaction, result);
          JsonWriter out = new JsonWriter().object().name("Responses").array().endArray();
          capacity.writeArray(out);
          return out.endObject().toBytes();
        });
  }

  private <T> CompletionStage<List<T>> plan(
      List<BoundStatement> statements,
      BiFunction<BoundStatement, TableDefinition, T> planner,
      CallContext context) {
    List<T> plans = new ArrayList<>();
    CompletionStage<?> planned =
        Stages.inOrder(
            statements,
            statement ->
                access
                    .plan(
                        statement.table(),
                        context,
                        table -> planner.apply(statement, table.definition()))
                    .thenAccept(plans::add));
    return Stages.recover(
        planned.thenApply(all -> plans),
        failure -> {
          if (!(failure instanceof ServiceException e)) {
            throw failure;
          }
          throw switch (e.type()) {
            case VALIDATION -> invalidAt(plans.size(), e);
            case RESOURCE_NOT_FOUND ->
                TransactionCanceledException.of(
                    statements.size(), i -> i == plans.size() ? Reason.of(e) : Reason.NONE);
            default -> e;
          };
        });
  }

  private static ServiceException invalidAt(int position, ServiceException error) {
    return ServiceException.validation(
        "Validation failed in TransactStatements[" + position + "]: " + error.getMessage());
  }
}
