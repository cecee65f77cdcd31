package io.stillpoint.tck.mutant;

import java.util.List;

/** Mutants of PostgreSQL's locks, fences, batches and range reads. */
final class PostgresBatchMutants {
  private static final String CONTRACT = "PostgresContractTest$";
  private static final String COMMITS = CONTRACT + "Commits#";
  private static final String RANGE = CONTRACT + "Ranges#honorsBoundsWithinPartition";
  private static final String LOCKS = "io.stillpoint.postgres.storage.LocksTest#";
  private static final String FENCE = "io.stillpoint.postgres.storage.FenceTest#";
  private static final String LONG =
      "io.stillpoint.postgres.storage.LongKeysTest#ordersLongItemKeys";
  private static final String DATABASE = "io.stillpoint.postgres.database.DatabaseTest#";
  private static final String KEY_STAYS_LOCKED = "DDB-11/evaluated";
  private static final String WAITS = "DDB-5/alter-waits";
  private static final String LOST = "io.stillpoint.postgres.snapshot.LostCommitTest#";

  private PostgresBatchMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.ofPostgres(
                "single write skips its stripe lock",
                LOCKS + "putWaitsForAbsenceCheck",
                KEY_STAYS_LOCKED)
            .edit(
                "storage/SingleWrite.java",
                "pg_advisory_xact_lock_shared(?) FROM",
                "?::bigint FROM"),
        Mutant.ofPostgres(
                "single write skips the table-wide lock",
                LOCKS + "putWaitsForLargeBatch",
                KEY_STAYS_LOCKED)
            .edit(
                "storage/SingleWrite.java",
                "(SELECT pg_advisory_xact_lock_shared(?), ",
                "(SELECT ?::bigint, "),
        Mutant.ofPostgres(
                "grouped puts skip the table-wide lock",
                LOCKS + "putWaitsForLargeBatch",
                KEY_STAYS_LOCKED)
            .edit(
                "storage/PutStatement.java",
                "WHERE pg_advisory_xact_lock_shared(?) IS NOT NULL",
                "WHERE ?::bigint IS NOT NULL"),
        Mutant.ofPostgres(
                "grouped puts skip their stripe locks",
                LOCKS + "putWaitsForAbsenceCheck",
                KEY_STAYS_LOCKED)
            .edit("storage/PutStatement.java", "pg_try_advisory_xact_lock_shared(k.s) AND ", ""),
        Mutant.ofPostgres(
                "delete takes a shared stripe lock",
                LOCKS + "putWaitsForDeleteOfAbsentKey",
                KEY_STAYS_LOCKED)
            .edit(
                "storage/BatchTransaction.java",
                "return readsEntry(change) || change.kind() != Change.Kind.PUT;",
                "return readsEntry(change);"),
        Mutant.ofPostgres(
                "old-entry read takes a shared stripe lock",
                LOCKS + "putWaitsForOldEntryReadOfAbsentKey",
                KEY_STAYS_LOCKED)
            .edit(
                "storage/BatchTransaction.java",
                "stripes.add(change.table(), relation, relation.key(change.key()), needsExclusiveLock(change));",
                "stripes.add(change.table(), relation, relation.key(change.key()), needsExclusiveLock(change) && !change.wantOld());"),
        Mutant.ofPostgres(
                "batch skips its stripe locks",
                LOCKS + "batchWaitsForAbsenceCheck",
                KEY_STAYS_LOCKED)
            .edit(
                "storage/LockStripes.java",
                "lock + \" IN ROW EXCLUSIVE MODE; \" + sql()",
                "lock + \" IN ROW EXCLUSIVE MODE\""),
        Mutant.ofPostgres(
                "large batch takes a shared table-wide lock",
                LOCKS + "putWaitsForLargeBatch",
                KEY_STAYS_LOCKED)
            .edit(
                "storage/LockStripes.java",
                "locks.put(tableLock(table.table()), exclusive)",
                "locks.put(tableLock(table.table()), false)"),
        Mutant.ofPostgres(
                "batch does not lock the items relation",
                FENCE + "alterWaitsForIndexOnlyBatch",
                WAITS)
            .edit(
                "storage/LockStripes.java", "lock + \" IN ROW EXCLUSIVE MODE; \" + sql()", "sql()"),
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
                "single write accepts a stale revision",
                FENCE + "rejectsWriterThatWaitedForAlter",
                "DDB-5/fence")
            .edit("storage/SingleWrite.java", "AND f.revision = ?", "AND f.revision >= ?"),
        Mutant.ofPostgres(
                "grouped puts accept a stale revision",
                FENCE + "rejectsWriterThatWaitedForAlter",
                "DDB-5/fence")
            .edit("storage/PutStatement.java", "AND f.revision = ?", "AND f.revision >= ?"),
        Mutant.ofPostgres(
                "grouped puts report a lost connection as not applied",
                "io.stillpoint.postgres.storage.CommitterTest#"
                    + "reportsUnknownForEachPutAfterConnectionLoss",
                "DDB-12/unknown")
            .edit(
                "storage/Committer.java",
                "writer -> writer.resolve(put.batch, unknown, CommitOutcome.Applied.WITHOUT_OLD)",
                "writer -> new CommitOutcome.Transient(unknown.reason())"),
        Mutant.ofPostgres(
                "canceled grouped puts are retried individually",
                "io.stillpoint.postgres.storage.CommitterTest#"
                    + "retriesCanceledGroupWithoutExhaustingPool",
                "DDB-11/tables")
            .edit(
                "storage/Committer.java",
                "toRetry.add(put);",
                "completeAsync(put.outcome, writer -> writer.commit(put.batch, put.deadline));"),
        Mutant.ofPostgres(
                "batch accepts a stale revision",
                CONTRACT + "Catalogs#rejectsBatchWithStaleRevision",
                "DDB-5/fence")
            .edit(
                "storage/BatchTransaction.java",
                "if (!fence.admits(table)) {",
                "if (fence.state() == null) {"),
        Mutant.ofPostgres(
                "read accepts a stale revision",
                CONTRACT + "Reads#rejectsReadWithStaleRevision",
                "DDB-5/read-fence")
            .edit(
                "catalog/Fence.java",
                "state == TableState.LIVE && revision == expected.revision()",
                "state == TableState.LIVE"),
        Mutant.ofPostgres(
                "delete leaves no tombstone",
                FENCE + "rejectsDelayedCreateAfterDelete",
                "DDB-1/tombstone")
            .edit(
                "catalog/Catalog.java",
                "\"UPDATE fence SET state = ?, spaces = '{}' WHERE table_id = ?\"",
                "\"DELETE FROM fence WHERE state <> ? AND table_id = ?\""),
        Mutant.ofPostgres(
                "batch ignores failed expectations",
                COMMITS + "rejectsWholeBatchOnFailedExpectation",
                "DDB-4/expectation")
            .edit(
                "storage/BatchTransaction.java",
                "if (!failed.isEmpty()) {",
                "if (failed == null) {"),
        Mutant.ofPostgres(
                "batch reports only the first failed expectation",
                COMMITS + "rejectsWholeBatchOnFailedExpectation",
                "DDB-4/every-expectation")
            .edit(
                "storage/BatchTransaction.java",
                "        failed.add(i);",
                "        if (failed.isEmpty()) {\n          failed.add(i);\n        }"),
        Mutant.ofPostgres(
                "single write inverts its write ID check",
                COMMITS + "detectsDeleteAndRecreate",
                "DDB-4/recreated")
            .edit(
                "storage/SingleWrite.java",
                "\" WHERE e.p = ? AND e.d = ? AND e.w = ?\"",
                "\" WHERE e.p = ? AND e.d = ? AND e.w <> ?\""),
        Mutant.ofPostgres(
                "single write stores a new write ID",
                COMMITS + "storesWriteIdOfBatch",
                "DDB-4/write-id")
            .edit(
                "storage/SingleWrite.java",
                "batch.writeId().bytes().array()",
                "io.stillpoint.api.storage.WriteId.fresh().bytes().array()"),
        Mutant.ofPostgres("upper bound is inclusive", RANGE, "DDB-3/range")
            .edit("storage/KeyBounds.java", ": \" AND p < ?\"", ": \" AND p <= ?\""),
        Mutant.ofPostgres("lower bound is exclusive", RANGE, "DDB-3/range")
            .edit("storage/KeyBounds.java", "\" WHERE p >= ?\"", "\" WHERE p > ?\""),
        Mutant.ofPostgres(
                "page ignores its byte limit",
                CONTRACT + "Ranges#endsPageAtByteLimit",
                "DDB-3/page-bytes")
            .edit("storage/RangeReader.java", " || bytes >= request.maxBytes()", ""),
        Mutant.ofPostgres("keys are sorted by prefix only", LONG, "PG-10/order")
            .edit("storage/KeyBounds.java", "\"p DESC, t DESC\" : \"p, t\"", "\"p DESC\" : \"p\""),
        Mutant.ofPostgres("keys with the same prefix collide", LONG, "PG-10/unique")
            .edit(
                "catalog/StoredKey.java",
                "Arrays.copyOf(MessageDigest.getInstance(\"SHA-256\").digest(bytes), DIGEST_BYTES)",
                "Arrays.copyOf(MessageDigest.getInstance(\"SHA-256\").digest(EMPTY), DIGEST_BYTES)"),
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
                "create.setLong(3, revision);",
                "revision = 1;\n                create.setLong(3, revision);"),
        Mutant.ofPostgres(
                "rollback-only transaction commits",
                DATABASE + "rollbackOnlyTransactionReturnsResultWithoutWriting",
                "DDB-4/discarded")
            .edit("database/Database.java", "if (session.isRollbackOnly()) {", "if (false) {"),
        Mutant.ofPostgres(
                "connection loss during commit is reported as not applied",
                DATABASE + "reportsUnknownAfterConnectionLossInAutoCommit",
                "DDB-12/unknown")
            .edit(
                "database/SqlErrors.java",
                "return isConnectionLost(e)\n        || state(e).isEmpty()",
                "return state(e).isEmpty()"),
        Mutant.ofPostgres(
                "key lock is shared",
                CONTRACT + "Locks#blocksOtherWritersOnLockedKeys",
                "DDB-4/locked")
            .edit(
                "storage/PostgresKeyLock.java",
                "relation.key(key.key()), true);",
                "relation.key(key.key()), false);"),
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
                "storage/BatchWriter.java",
                "return \"aborted\".equals(status);",
                "return status.isEmpty();"),
        Mutant.ofPostgres(
                "every lost COMMIT is treated as rolled back",
                LOST + "neverReportsNotAppliedWhenResponseIsLost",
                "DDB-12/committed")
            .edit(
                "storage/BatchWriter.java",
                "return \"aborted\".equals(status);",
                "return !status.isEmpty();"));
  }
}
