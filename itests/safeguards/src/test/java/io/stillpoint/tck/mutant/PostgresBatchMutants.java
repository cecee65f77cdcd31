package io.stillpoint.tck.mutant;

import java.util.List;

/** Mutants of PostgreSQL's locks, fences and batches. */
final class PostgresBatchMutants {
  private static final String CONTRACT = "PostgresContractTest$";
  private static final String COMMITS = CONTRACT + "Commits#";
  private static final String LOCKS = "io.stillpoint.postgres.storage.LocksTest#";
  private static final String GROUPS = "io.stillpoint.postgres.storage.CommitterTest#";
  private static final String FENCE = "io.stillpoint.postgres.storage.FenceTest#";
  private static final String LONG =
      "io.stillpoint.postgres.storage.LongKeysTest#ordersLongItemKeys";
  private static final String DATABASE = "io.stillpoint.postgres.database.DatabaseTest#";
  private static final String KEY_STAYS_LOCKED = "DDB-11/evaluated";
  private static final String OWNERS = "io.stillpoint.postgres.storage.OwnerLocksTest#";
  private static final String OUTBOX = "io.stillpoint.postgres.storage.OutboxStartTest#";
  private static final String WAITS = "DDB-5/alter-waits";
  private static final String LOST = "io.stillpoint.postgres.snapshot.LostCommitTest#";

  private PostgresBatchMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.ofPostgres(
                "late writer leaves the outbox start",
                OUTBOX + "findsRowsThatCommitBelowStart",
                "NET-2/late")
            .edit("storage/OutboxStart.java", "WHERE ? <", "WHERE false AND ? <"),
        Mutant.ofPostgres(
                "outbox start passes a committing writer",
                OUTBOX + "staysWhileWriterCommits",
                "NET-2/late")
            .edit("storage/OutboxStart.java", "PERFORM pg_advisory_xact_lock(", "PERFORM ("),
        Mutant.ofPostgres(
                "group statement skips its stripe locks",
                LOCKS + "putWaitsForAbsenceCheck",
                KEY_STAYS_LOCKED)
            .edit("storage/GroupStatement.java", "pg_try_advisory_xact_lock_shared(k.s)", "true"),
        Mutant.ofPostgres(
                "group statement skips the table-wide lock",
                LOCKS + "putWaitsForLargeBatch",
                KEY_STAYS_LOCKED)
            .edit("storage/GroupStatement.java", "pg_advisory_xact_lock_shared(?)", "?::bigint"),
        Mutant.ofPostgres(
                "delete takes a shared stripe lock",
                LOCKS + "putWaitsForDeleteOfAbsentKey",
                KEY_STAYS_LOCKED)
            .edit(
                "storage/RowChange.java",
                "readsEntry() || change.kind() != Change.Kind.PUT",
                "readsEntry()"),
        Mutant.ofPostgres(
                "old-entry read takes a shared stripe lock",
                LOCKS + "putWaitsForOldEntryReadOfAbsentKey",
                KEY_STAYS_LOCKED)
            .edit(
                "storage/GroupTransaction.java",
                "row.needsExclusiveLock()",
                "row.needsExclusiveLock() && !change.wantOld()"),
        Mutant.ofPostgres(
                "batch ignores a busy stripe",
                LOCKS + "batchWaitsForAbsenceCheck",
                KEY_STAYS_LOCKED)
            .edit("storage/GroupTransaction.java", "if (locked) {", "if (true) {"),
        Mutant.ofPostgres(
                "large batch takes a shared table-wide lock",
                LOCKS + "putWaitsForLargeBatch",
                KEY_STAYS_LOCKED)
            .edit(
                "storage/LockStripes.java",
                "tableLock(table.table()), mode == Mode.WHOLE_TABLE",
                "tableLock(table.table()), false"),
        Mutant.ofPostgres(
                "batch on two tables ignores a large batch",
                GROUPS + "batchOnTwoTablesWaitsForLargeBatch",
                KEY_STAYS_LOCKED)
            .edit(
                "storage/GroupTransaction.java",
                "busy.contains(LockStripes.tableLock(table.table()))",
                "false"),
        Mutant.ofPostgres(
                "batch's relation lock does not block alter",
                FENCE + "alterWaitsForIndexOnlyBatch",
                WAITS)
            .edit("storage/LockStripes.java", "IN ROW EXCLUSIVE MODE", "IN ACCESS SHARE MODE"),
        Mutant.ofPostgres(
                "alter does not lock the items relation",
                FENCE + "alterWaitsForWriterThatSawOldRevision",
                WAITS)
            .edit(
                "catalog/TableDdl.java",
                "session.execute(\"LOCK TABLE \" + items + \" IN SHARE ROW EXCLUSIVE MODE\");",
                ""),
        Mutant.ofPostgres(
                "alter's lock does not block writers",
                FENCE + "alterWaitsForWriterThatSawOldRevision",
                WAITS)
            .edit(
                "catalog/TableDdl.java",
                "IN SHARE ROW EXCLUSIVE MODE",
                "IN SHARE UPDATE EXCLUSIVE MODE"),
        Mutant.ofPostgres(
                "group statement accepts a stale revision",
                FENCE + "rejectsWriterThatWaitedForAlter",
                "DDB-5/fence")
            .edit("storage/GroupStatement.java", "AND f.revision = ?", "AND f.revision >= ?"),
        Mutant.ofPostgres(
                "mixed statement accepts a stale revision",
                "io.stillpoint.postgres.storage.MixedStatementTest#evaluatesExpectationsAndFence",
                "DDB-11/mixed-fence")
            .edit(
                "database/Migrations.java",
                "f.revision = revisions[i]",
                "f.revision >= revisions[i]"),
        Mutant.ofPostgres(
                "mixed statement ignores a locked key",
                "io.stillpoint.postgres.storage.MixedStatementTest#respectsLocksOfTablesAndKeys",
                "DDB-11/mixed-lock")
            .edit(
                "database/Migrations.java", "pg_try_advisory_xact_lock_shared(stripes[i])", "true"),
        Mutant.ofPostgres(
                "group statement reports a lost connection as not applied",
                GROUPS + "reportsUnknownAfterConnectionLossInStatement",
                "DDB-12/unknown")
            .edit(
                "storage/OutcomeResolver.java",
                "group, new CommitOutcome.Unknown(reason)",
                "group, new CommitOutcome.Transient(reason)"),
        Mutant.ofPostgres(
                "group evaluates its batches independently",
                GROUPS + "evaluatesBatchesOfOneGroupInOrder",
                "DDB-11/group-order")
            .edit(
                "storage/GroupTransaction.java",
                "writes.current(row, stored.next())",
                "stored.next()"),
        Mutant.ofPostgres(
                "group without a permit skips the table-wide lock",
                GROUPS + "largeBatchOnManyTablesSparesThePool",
                "DDB-11/evaluated")
            .edit(
                "storage/GroupStatement.java",
                "pg_try_advisory_xact_lock_shared(?)",
                "?::bigint IS NOT NULL"),
        Mutant.ofPostgres(
                "mixed group skips the table-wide lock",
                GROUPS + "largeBatchOnManyTablesSparesThePool",
                "DDB-11/evaluated")
            .edit(
                "database/Migrations.java",
                "pg_try_advisory_xact_lock_shared(table_locks[i])",
                "true"),
        Mutant.ofPostgres(
                "batch accepts a stale revision",
                CONTRACT + "Catalogs#rejectsBatchWithStaleRevision",
                "DDB-5/fence")
            .edit("storage/GroupTransaction.java", "stale = checkFences(query);", "stale = null;"),
        Mutant.ofPostgres(
                "read accepts a stale revision",
                CONTRACT + "Reads#rejectsReadWithStaleRevision",
                "DDB-5/read-fence")
            .edit(
                "catalog/Fence.java",
                "state == TableState.LIVE && revision == expected.revision()",
                "state == TableState.LIVE"),
        Mutant.ofPostgres(
                "delete leaves no deleted-table record",
                FENCE + "rejectsDelayedCreateAfterDelete",
                "DDB-1/deleted-id")
            .edit(
                "catalog/Catalog.java",
                "\"UPDATE fence SET state = ?, spaces = '{}' WHERE table_id = ?\"",
                "\"DELETE FROM fence WHERE state <> ? AND table_id = ?\""),
        Mutant.ofPostgres(
                "group writes a batch whose expectation failed",
                GROUPS + "evaluatesBatchesOfOneGroupInOrder",
                "DDB-11/group-order")
            .edit(
                "storage/GroupTransaction.java",
                "outcome instanceof CommitOutcome.Applied",
                "true"),
        Mutant.ofPostgres(
                "batch ignores failed expectations",
                COMMITS + "rejectsWholeBatchOnFailedExpectation",
                "DDB-4/expectation")
            .edit(
                "storage/GroupTransaction.java",
                "pending.batch().evaluate(current::get)",
                "CommitOutcome.Applied.WITHOUT_OLD"),
        Mutant.ofPostgres(
                "group statement inverts its write ID check",
                COMMITS + "detectsDeleteAndRecreate",
                "DDB-4/recreated")
            .edit(
                "storage/GroupStatement.java",
                "RowStatements.MATCHES + \" RETURNING e.w\"",
                "\"e.p = k.p AND e.w <> k.x RETURNING e.w\""),
        Mutant.ofPostgres("keys with the same prefix collide", LONG, "PG-10/unique")
            .edit("catalog/StoredKey.java", "Bytes.wrap(bytes).sha256()", "Bytes.EMPTY.sha256()"),
        Mutant.ofPostgres(
                "scope allows two active intents",
                CONTRACT + "IntentRows#allowsOneActiveIntentPerScope",
                "COORD-3/one-active")
            .edit(
                "database/Migrations.java",
                "CREATE UNIQUE INDEX one_active_intent",
                "CREATE INDEX one_active_intent"),
        Mutant.ofPostgres(
                "recreated row restarts at revision 1",
                CONTRACT + "RevisionRows#neverReusesRowRevision",
                "COORD-1/never-again")
            .edit(
                "coordination/PostgresKeyValueStore.java",
                "int rows = session.update(CREATE,",
                "revision = 1; int rows = session.update(CREATE,"),
        Mutant.ofPostgres(
                "rollback-only transaction commits",
                DATABASE + "rollbackOnlyTransactionReturnsResultWithoutWriting",
                "DDB-4/discarded")
            .edit("database/Database.java", "if (session.isRollbackOnly()) {", "if (false) {"),
        Mutant.ofPostgres(
                "connection loss during commit is reported as not applied",
                DATABASE + "reportsUnknownAfterLosingResponseToCommit",
                "DDB-12/unknown")
            .edit(
                "database/SqlErrors.java",
                "return isConnectionLost(e)\n        || state(e).isEmpty()",
                "return state(e).isEmpty()"),
        Mutant.ofPostgres(
                "check ignores its owner's lock",
                OWNERS + "checkOfDeletionNoteSeesOwnersWrite",
                "NET-1/owner")
            .edit("storage/RowChange.java", " || change.kind() == Change.Kind.CHECK", ""),
        Mutant.ofPostgres(
                "delete of one version removes any",
                OWNERS + "deleteWithoutOwnerLeavesNewerVersion",
                "NET-1/version")
            .edit(
                "storage/RowChange.java",
                "change.value(), expectedWriteId())",
                "change.value(), null)"),
        Mutant.ofPostgres(
                "key lock is shared",
                CONTRACT + "Locks#blocksOtherWritersOnLockedKeys",
                "DDB-4/locked")
            .edit("storage/PostgresKeyLock.java", "key.key()), true);", "key.key()), false);"),
        Mutant.ofPostgres(
                "load discards a chunk that COPY rejects",
                CONTRACT + "Ranges#bulkLoadReplacesExistingEntries",
                "DDB-3/load")
            .edit(
                "storage/BulkLoader.java",
                "ROLLBACK TO SAVEPOINT copy\");\n      return false;",
                "ROLLBACK TO SAVEPOINT copy\");\n      return true;"),
        Mutant.ofPostgres(
                "status of a lost COMMIT is ignored",
                LOST + "reportsNotAppliedWhenCommitNeverArrives",
                "DDB-12/aborted")
            .edit(
                "storage/OutcomeResolver.java",
                "return status == TransactionStatus.ABORTED;",
                "return false;"),
        Mutant.ofPostgres(
                "every lost COMMIT is treated as rolled back",
                LOST + "neverReportsNotAppliedWhenResponseIsLost",
                "DDB-12/committed")
            .edit(
                "storage/OutcomeResolver.java",
                "return status == TransactionStatus.ABORTED;",
                "return true;"),
        withoutLock(
            "check of an absent key",
            "change.kind() == Change.Kind.CHECK && row.expectedWriteId() == null",
            "preventsWriteSkewOnAbsentKeys",
            "DDB-11/check-absent"),
        withoutLock(
            "check of a present key",
            "change.kind() == Change.Kind.CHECK && row.expectedWriteId() != null",
            "preventsWriteSkewOnPresentKeys",
            "DDB-11/check-present"),
        withoutLock(
            "delete of an absent key",
            "change.kind() == Change.Kind.DELETE",
            "preventsWriteSkewOnDeletesOfAbsentKeys",
            "DDB-11/delete-absent"));
  }

  private static Mutant withoutLock(String change, String condition, String test, String id) {
    return Mutant.ofPostgres(
            change + " causes no conflict", "PostgresContractTest$Concurrent#" + test, id)
        .edit(
            "storage/GroupTransaction.java",
            "stripes.add(",
            "if (!(" + condition + ")) stripes.add(");
  }
}
