package io.stillpoint.engine.mutant;

import io.stillpoint.tck.mutant.Mutant;
import java.util.List;

/** Mutants that ask the evaluator the wrong question, or ask about the wrong revision. */
final class AuthorizationMutants {
  private static final String REQUESTS =
      "io.stillpoint.engine.dynamodb.dispatch.AuthorizationTest#";
  private static final String REVISIONS =
      "io.stillpoint.engine.dynamodb.dispatch.RevisionBindingTest#";
  private static final String STATEMENTS =
      "io.stillpoint.engine.dynamodb.dispatch.StatementAuthorizationTest#";
  private static final String ALL_TABLES =
      "io.stillpoint.engine.policy.AllTablesTest#deniesIfAnythingCouldBeWithheld";

  private AuthorizationMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.ofEngine(
                "authorization judges only the first alternative",
                STATEMENTS + "judgesEachAlternativeAlone",
                "IAM-2/denied")
            .edit("dynamodb/authorization/Evaluation.java", "alternatives.size() > 1", "false"),
        Mutant.ofEngine(
                "a batch runs a denied statement",
                STATEMENTS + "runsTheAllowedStatementsOfBatch",
                "IAM-2/part")
            .edit("dynamodb/partiql/BatchEntry.java", "callPart.requireAllowed();", ""),
        Mutant.ofEngine(
                "a denied statement stops the others on its table",
                STATEMENTS + "runsTheAllowedStatementsOfBatch",
                "IAM-2/others")
            .edit("dynamodb/authorization/Authorizer.java", ".filter(Dependent::mayRun)", ""),
        Mutant.ofEngine(
                "a transaction runs a denied statement",
                STATEMENTS + "cancelsTransactionWithDeniedStatements",
                "IAM-2/part")
            .edit(
                "dynamodb/partiql/ExecuteTransactionOperation.java",
                "parts.forEach(CallPart::requireAllowed);",
                ""),
        Mutant.ofEngine(
                "a running scan is judged as a query",
                REVISIONS + "judgesThePlanThatRunsOnRecreatedTable",
                "IAM-2/denied")
            .edit("dynamodb/partiql/ExecuteStatementOperation.java", "running.set(plan);", ""),
        Mutant.ofEngine(
                "a session policy holds the transport's thread",
                REQUESTS + "keepsSessionPolicyOffTheTransportsThreadUnlessRequestIsSmall",
                "IAM-2/thread")
            .edit("dynamodb/dispatch/Dispatcher.java", "!principal.hasSessionPolicy()", "true"),
        Mutant.ofEngine(
                "authorization ignores a final denial",
                REQUESTS + "deniesOtherAccounts",
                "IAM-2/denied")
            .edit(
                "dynamodb/authorization/Evaluation.java",
                "!verdict.decision().isAllowed()",
                "false"),
        Mutant.ofEngine(
                "authorization crosses accounts", REQUESTS + "deniesOtherAccounts", "IAM-2/denied")
            .edit(
                "dynamodb/authorization/Evaluation.java",
                "!access.table().belongsTo(caller.account())",
                "false"),
        Mutant.ofEngine(
                "authorization trusts the client's ARN",
                REQUESTS + "buildsArnsFromServersRegion",
                "IAM-2/denied")
            .edit(
                "dynamodb/authorization/Evaluation.java",
                "access.arn(global.region(), caller.account())",
                "access.table().requested()"),
        Mutant.ofEngine(
                "authorization passes a call without accesses",
                REQUESTS + "refusesCallThatDeclaresNothing",
                "IAM-2/undeclared")
            .edit("dynamodb/authorization/Authorizer.java", "accesses.isEmpty()", "false"),
        Mutant.ofEngine(
                "authorization reads the forwarded address",
                REQUESTS + "suppliesGlobalKeys",
                "IAM-2/allowed")
            .edit(
                "dynamodb/authorization/GlobalContext.java",
                "caller.peer().ip()",
                "caller.address()"),
        Mutant.ofEngine(
                "authorization lets any creator tag",
                REQUESTS + "suppliesTagsOfRequest",
                "IAM-2/denied")
            .edit("dynamodb/Access.java", "tags.isEmpty()", "true"),
        Mutant.ofEngine(
                "authorization overlooks removed tags",
                REQUESTS + "suppliesTagsOfRequest",
                "IAM-2/denied")
            .edit("ControlOperations.java", "change.added().isEmpty()", "false"),
        Mutant.ofEngine(
                "authorization drops table patterns",
                REQUESTS + "matchesPatternsOnlyWithTableNames",
                "IAM-2/denied")
            .edit("access/BuiltInPolicies.java", "!tablePatterns.isEmpty()", "false"),
        Mutant.ofEngine(
                "authorization lets admins assume roles",
                REQUESTS + "givesBuiltInRolesNoOtherRole",
                "IAM-2/assume")
            .edit("access/BuiltInPolicies.java", "\"dynamodb:\" + action", "\"*\""),
        Mutant.ofEngine(
                "authorization lists every table",
                REQUESTS + "filtersListingsOnlyByTableName",
                "IAM-2/listed")
            .edit("dynamodb/authorization/Listings.java", "caller.principal() == null", "true"),
        Mutant.ofEngine(
                "authorization skips a reloaded table",
                REVISIONS + "followsTagsInItemOperations",
                "IAM-2/denied")
            .edit("catalog/TableAccess.java", "context.authorize(table.definition());", ""),
        Mutant.ofEngine(
                "authorization skips a transaction's reloaded tables",
                REVISIONS + "followsTagsInItemOperations",
                "IAM-2/denied")
            .edit("catalog/TableAccess.java", "context.authorize(each.definition())", "{}"),
        Mutant.ofEngine(
                "authorization keeps a stale denial",
                REVISIONS + "followsTagsInItemOperations",
                "IAM-2/allowed")
            .edit("catalog/TableDirectory.java", "reopen(known, context.deadline())", "known"),
        Mutant.ofEngine(
                "authorization is not bound to the key schema",
                REVISIONS + "followsKeyOfRecreatedTable",
                "IAM-2/denied")
            .edit(
                "dynamodb/authorization/Evaluation.java",
                "neededDefinition = true; if (alternatives.isEmpty())",
                "if (alternatives.isEmpty())"),
        Mutant.ofEngine(
                "authorization skips a retried update",
                REVISIONS + "deniesChangeThatLosesRaceWithNewTag",
                "IAM-2/denied")
            .edit(
                "table/lifecycle/TableFinder.java", "context.authorize(table.definition())", "{}"),
        Mutant.ofEngine(
                "authorization trusts that a table stays missing",
                REVISIONS + "guardsTableThatAppearsAfterDecision",
                "IAM-2/denied")
            .edit(
                "dynamodb/authorization/Authorizer.java",
                "table != allowedFor",
                "allowedFor != null && table != allowedFor"),
        Mutant.ofEngine(
                "authorization leaves a denial to the guard",
                STATEMENTS + "runsTheAllowedStatementsOfBatch",
                "IAM-2/others")
            .edit("dynamodb/authorization/Authorizer.java", "undecided.isEmpty()", "true"),
        Mutant.ofEngine(
                "authorization gives a stream its table's tags",
                REVISIONS + "followsStreamsOwnTags",
                "IAM-2/denied")
            .edit("dynamodb/authorization/Evaluation.java", "ref == null", "true"),
        Mutant.ofEngine(
                "authorization skips a deleted table's stream",
                REVISIONS + "followsTagsOfDeletedTablesStream",
                "IAM-2/denied")
            .edit(
                "dynamodb/stream/StreamOperations.java",
                "context.authorize(table.definition())",
                "{}"),
        Mutant.ofEngine(
                "authorization skips a sealed table's stream",
                REVISIONS + "followsTagsOfStreamDuringDeletion",
                "IAM-2/denied")
            .edit("changelog/ChangeLogs.java", "context.authorize(table.definition())", "{}"),
        Mutant.ofEngine(
                "authorization of all tables misses a Deny of one", ALL_TABLES, "IAM-2/all-tables")
            .edit("policy/AllTables.java", "Target.Principals.EVERYONE", "statement.target()"),
        Mutant.ofEngine(
                "authorization of all tables accepts an Allow of some",
                ALL_TABLES,
                "IAM-2/all-tables")
            .edit("policy/AllTables.java", "return universal", "return true"));
  }
}
