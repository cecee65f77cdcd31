package io.stillpoint.engine.dynamodb.partiql;

import io.stillpoint.engine.dynamodb.Access;
import io.stillpoint.engine.dynamodb.CallPart;
import io.stillpoint.engine.dynamodb.ItemAccesses;
import io.stillpoint.engine.dynamodb.ItemContexts;
import io.stillpoint.engine.policy.ConditionKeys;
import io.stillpoint.engine.policy.RequestContext;
import io.stillpoint.engine.request.ApiOperation;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.model.TableRef;
import io.stillpoint.protocol.partiql.BoundStatement;
import io.stillpoint.protocol.partiql.Statement;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Declares the accesses of statements (Developer Guide, "IAM security policies with PartiQL for
 * DynamoDB").
 */
final class StatementAccesses {
  private StatementAccesses() {}

  /**
   * Returns the accesses of ExecuteStatement, in which alone a SELECT has {@code FullTableScan}.
   */
  static List<Access> ofSingle(
      BoundStatement statement, Function<TableDefinition, StatementPlan> planner) {
    Function<TableDefinition, List<RequestContext>> planned =
        table -> {
          StatementPlan plan = planner.apply(table);
          boolean scans = plan instanceof PagedSelect select && select.scans();
          RequestContext scan =
              statement.isSelect()
                  ? ItemContexts.of(ConditionKeys.FULL_TABLE_SCAN, Boolean.toString(scans))
                  : RequestContext.EMPTY;
          return plan.contexts(table).stream().map(scan::or).toList();
        };
    return withoutPlan(statement).stream().map(access -> access.withAlternatives(planned)).toList();
  }

  /** Returns the accesses of a statement in a batch or transaction, which must name one item. */
  static List<Access> ofPart(BoundStatement statement, ApiOperation enclosing, CallPart part) {
    return withoutPlan(statement).stream()
        .map(access ->
            access
                .forPart(part)
                .with(ItemContexts.of(ConditionKeys.ENCLOSING_OPERATION, enclosing.apiName()))
                .withAlternatives(table -> pointContexts(statement, table)))
        .toList();
  }

  private static List<RequestContext> pointContexts(
      BoundStatement statement, TableDefinition table) {
    StatementPlan plan;
    try {
      plan =
          statement.isSelect() ? PointRead.of(statement, table) : PointWrite.of(statement, table);
    } catch (ServiceException invalid) {
      // The statement cannot run. Its operation reports the same error, at the statement's
      // position.
      plan = null;
    }
    return plan == null ? List.of(RequestContext.EMPTY) : plan.contexts(table);
  }

  private static List<Access> withoutPlan(BoundStatement statement) {
    Statement syntax = statement.syntax();
    if (syntax instanceof Statement.Select select) {
      return List.of(select(select.table(), select.index(), !select.columns().isEmpty()));
    }
    boolean returnsItem = statement.request().returnsItemOnFailure();
    Access access;
    if (syntax instanceof Statement.Exists) {
      // AWS names no action for EXISTS. It needs what a SELECT that reveals as much would need.
      access = select(syntax.table(), null, !returnsItem);
    } else if (syntax instanceof Statement.Insert) {
      access = Access.table("PartiQLInsert", syntax.table());
    } else {
      access =
          Access.table(
              syntax instanceof Statement.Update ? "PartiQLUpdate" : "PartiQLDelete",
              syntax.table());
    }
    return ItemAccesses.returning(access, syntax.returning(), returnsItem);
  }

  private static Access select(TableRef table, @Nullable String index, boolean hasColumns) {
    return Access.index("PartiQLSelect", table, index)
        .with(ItemContexts.select(null, hasColumns, index));
  }
}
