package io.stillpoint.engine.dynamodb.partiql;

import io.stillpoint.engine.policy.RequestContext;
import io.stillpoint.format.table.TableDefinition;
import java.util.List;

/**
 * How a statement runs on a table. Policies judge the plan rather than the WHERE clause: {@code k =
 * 1 AND k = 2} reads one of two partitions, and only the plan says which.
 */
sealed interface StatementPlan permits PointRead, PointWrite, PagedSelect {
  /**
   * Returns the condition keys for the partitions and attributes that this plan for the table uses:
   * one context for each alternative of an IN or OR, and otherwise one in all.
   */
  List<RequestContext> contexts(TableDefinition table);
}
