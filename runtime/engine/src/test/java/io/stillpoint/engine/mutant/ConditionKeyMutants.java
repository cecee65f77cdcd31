package io.stillpoint.engine.mutant;

import io.stillpoint.tck.mutant.Mutant;
import java.util.List;

/** Mutants that hide a part of a request from the caller's policies. */
final class ConditionKeyMutants {
  private static final String CONTEXTS = "dynamodb/ItemContexts.java";
  private static final String ACCESSES = "dynamodb/ItemAccesses.java";

  private ConditionKeyMutants() {}

  private static Mutant mutant(String defect, String test) {
    return Mutant.ofEngine(
        "condition keys: " + defect,
        "io.stillpoint.engine.dynamodb.ItemAccessesTest#" + test,
        "IAM-3/declared");
  }

  static List<Mutant> all() {
    return List.of(
        mutant("a read without a projection counts as specific", "declaresReadsByKey")
            .edit(CONTEXTS, "hasProjection ?", "true ?"),
        mutant("a projection is ignored", "declaresReadsByKey")
            .edit(CONTEXTS, ".add(lookup.projection())", ""),
        mutant("only the first key of a batch counts", "declaresEveryKeyOfBatchesInCanonicalForm")
            .edit(CONTEXTS, "item : items", "item : items.subList(0, 1)"),
        mutant("numbers have exponents", "declaresEveryKeyOfBatchesInCanonicalForm")
            .edit(CONTEXTS, "toPlainString()", "stripTrailingZeros().toString()"),
        mutant("the operands of an update are ignored", "declaresWrites")
            .edit(
                CONTEXTS,
                "update.program().attributes().mentioned()",
                "update.program().touchedTopLevel()"),
        mutant("a condition is ignored", "declaresWrites")
            .edit(CONTEXTS, ".add(action.precondition().condition())", ""),
        mutant("the item of a failed condition is ignored", "declaresWrites")
            .edit(ACCESSES, "if (returnsItemOnFailure)", "if (false)"),
        mutant("a filter is ignored", "declaresQueriesAndScans")
            .edit(ACCESSES, ".add(spec.filter())", ""),
        mutant("a query has no partition", "declaresQueriesAndScans")
            .edit(
                ACCESSES,
                "ItemContexts.partition(spec.queriedKey(table), keys)",
                "RequestContext.EMPTY"),
        mutant("an index counts as its table", "declaresQueriesAndScans")
            .edit(ACCESSES, "spec.table(), spec.indexName()", "spec.table(), null"),
        mutant("only the first item of a transaction counts", "declaresEveryItemOfTransactions")
            .edit(
                "dynamodb/transaction/TransactWriteItemsOperation.java",
                "steps.stream()",
                "steps.stream().limit(1)"),
        mutant("only the first partition of a SELECT counts", "declaresSelectStatements")
            .edit(
                "dynamodb/partiql/PagedSelect.java",
                "queries.stream()",
                "queries.stream().limit(1)"),
        mutant("a SELECT never counts as a scan", "declaresSelectStatements")
            .edit("dynamodb/partiql/StatementAccesses.java", "select.scans()", "false"),
        mutant("the filter of a paged SELECT is ignored", "declaresSelectStatements")
            .edit("dynamodb/partiql/PagedSelect.java", "names.add(filter)", "names"),
        mutant("the filter of a SELECT by key is ignored", "declaresSelectStatements")
            .edit("dynamodb/ItemContexts.java", "add(lookup.filter()).", ""),
        mutant("another plan is judged than is run", "declaresThePartitionThatIsRead")
            .edit(
                "dynamodb/partiql/ExecuteStatementOperation.java",
                "this::planToJudge",
                "table -> PointRead.of(statement, table)"),
        mutant("RETURNING is ignored", "declaresStatementsThatWrite")
            .edit(
                "dynamodb/partiql/StatementAccesses.java",
                "syntax.returning()",
                "io.stillpoint.protocol.model.ReturnValues.NONE"),
        mutant("a statement writes to no partition", "declaresStatementsThatWrite")
            .edit("dynamodb/partiql/PointWrite.java", "List.of(action.key())", "List.of()"),
        mutant("EXISTS may return the whole item", "declaresEveryStatement")
            .edit("dynamodb/partiql/StatementAccesses.java", "!returnsItem", "true"),
        mutant("only the first statement counts", "declaresEveryStatement")
            .edit(
                "dynamodb/partiql/StatementCall.java",
                "range(0, statements.size())",
                "range(0, 1)"));
  }
}
