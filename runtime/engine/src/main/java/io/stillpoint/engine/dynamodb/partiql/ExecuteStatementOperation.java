package io.stillpoint.engine.dynamodb.partiql;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.catalog.TableAccess;
import io.stillpoint.engine.dynamodb.Access;
import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.dynamodb.DataPlane;
import io.stillpoint.engine.dynamodb.Operation;
import io.stillpoint.engine.dynamodb.capacity.CapacityReport;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonWriter;
import io.stillpoint.protocol.model.ExecuteStatement;
import io.stillpoint.protocol.partiql.BoundStatement;
import io.stillpoint.protocol.partiql.StatementCache;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Maps ExecuteStatement requests and responses. */
public record ExecuteStatementOperation(DataPlane engine, TableAccess access, StatementCache cache)
    implements Operation {
  @Override
  public Call parse(Caller caller, Json.Obj body) {
    ExecuteStatement request = ExecuteStatement.from(body);
    BoundStatement statement = cache.bind(request.statement());
    PointWrite.rejectExists(statement);
    if (request.nextToken() != null && !statement.isSelect()) {
      throw NextToken.invalid();
    }
    return new Execution(engine, access, caller, request, statement, new AtomicReference<>());
  }

  private record Execution(
      DataPlane engine,
      TableAccess access,
      Caller caller,
      ExecuteStatement request,
      BoundStatement statement,
      AtomicReference<StatementPlan> running)
      implements StatementCall {
    @Override
    public List<BoundStatement> statements() {
      return List.of(statement);
    }

    @Override
    public List<Access> accesses() {
      return StatementAccesses.ofSingle(statement, this::planToJudge);
    }

    /** A running scan stays a scan, even if it meets a recreated table that it could query. */
    private StatementPlan planToJudge(TableDefinition table) {
      StatementPlan started = running.get();
      return started == null ? plan(table) : started;
    }

    @Override
    public CompletionStage<Bytes> run(CallContext context) {
      return access
          .plan(statement.table(), context, table -> plan(table.definition()))
          .thenCompose(plan -> execute(plan, context));
    }

    private StatementPlan plan(TableDefinition table) {
      if (!statement.isSelect()) {
        return PointWrite.of(statement, table);
      }
      // The console and the shell have no other way to query such an index.
      if (!caller.isInternal()) {
        IndexQualifier.rejectMultiAttribute(statement, table);
      }
      PointRead read = request.nextToken() == null ? PointRead.of(statement, table) : null;
      return read == null ? new PagedSelect(statement, table) : read;
    }

    private CompletionStage<Bytes> execute(StatementPlan plan, CallContext context) {
      running.set(plan);
      CapacityReport capacity = new CapacityReport(request.returnConsumedCapacity());
      if (plan instanceof PointWrite write) {
        return write
            .execute(engine.writer(), capacity, context)
            .thenApply(item -> response(item, capacity));
      } else if (plan instanceof PointRead read) {
        return engine
            .reader()
            .get(read.lookup(), context.reporting(request.returnConsumedCapacity()))
            .thenApply(items -> response(read.result(items.get(0), capacity), capacity));
      }
      return ((PagedSelect) plan)
          .read(engine.ranges(), request, context.reporting(request.returnConsumedCapacity()));
    }

    /** Builds the response for a statement that yields one item's JSON, or null. */
    private static Bytes response(@Nullable Bytes item, CapacityReport capacity) {
      JsonWriter out =
          new JsonWriter((item == null ? 0 : item.length()) + 64).object().name("Items").array();
      if (item != null) {
        out.raw(item);
      }
      capacity.writeObject(out.endArray());
      return out.endObject().toBytes();
    }
  }
}
