package io.stillpoint.tck.mutant;

import java.util.List;

/** Broken locks, fences, batches and ranges of PostgreSQL's. */
final class PostgresBatchMutants {
  private static final String CONTRACT = "PostgresContractTest$";
  private static final String COMMITS = CONTRACT + "Commits#";
  private static final String RANGE = CONTRACT + "Ranges#honorsBoundsWithinPartition";
  private static final String LOCKS = "io.stillpoint.postgres.storage.LocksTest#";
  private static final String FENCE = "io.stillpoint.postgres.storage.FenceTest#";
  private static final String LONG =
      "io.stillpoint.postgres.storage.LongKeysTest#ordersLongItemKeys";
  private static final String DATABASE = "io.stillpoint.postgres.database.DatabaseTest#";
  private static final String JUDGED = "DDB-11/judged";
  private static final String WAITS = "DDB-5/alter-waits";
  private static final String LOST = "io.stillpoint.postgres.snapshot.LostCommitTest#";

  private PostgresBatchMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.ofPostgres("a put that takes no stripe", LOCKS + "putWaitsForAbsenceCheck", JUDGED)
            .edit(
                "storage/SingleWrite.java",
                "pg_advisory_xact_lock_shared(?) FROM",
                "?::bigint FROM"),
        Mutant.ofPostgres(
                "a put that does not mind a large batch", LOCKS + "putWaitsForLargeBatch", JUDGED)
            .edit(
                "storage/SingleWrite.java",
                "(SELECT pg_advisory_xact_lock_shared(?), ",
                "(SELECT ?::bigint, "),
        Mutant.ofPostgres(
                "puts together that do not mind a large batch",
                LOCKS + "putWaitsForLargeBatch",
                JUDGED)
            .edit(
                "storage/PutStatement.java",
                "WHERE pg_advisory_xact_lock_shared(?) IS NOT NULL",
                "WHERE ?::bigint IS NOT NULL"),
        Mutant.ofPostgres(
                "puts that take no stripes together", LOCKS + "putWaitsForAbsenceCheck", JUDGED)
            .edit("storage/PutStatement.java", "pg_try_advisory_xact_lock_shared(k.s) AND ", ""),
        Mutant.ofPostgres(
                "a delete that shares its stripe", LOCKS + "putWaitsForDeleteOfAbsentKey", JUDGED)
            .edit(
                "storage/CommitBatch.java",
                "return isJudged(change) || change.kind() != Change.Kind.PUT;",
                "return isJudged(change);"),
        Mutant.ofPostgres(
                "an old entry wanted that shares its stripe",
                LOCKS + "putWaitsForOldEntryReadOfAbsentKey",
                JUDGED)
            .edit(
                "storage/CommitBatch.java",
                "stripes.add(change.table(), relation, relation.key(change.key()),"
                    + " isAlone(change));",
                "stripes.add(change.table(), relation, relation.key(change.key()),"
                    + " isAlone(change) && !change.wantOld());"),
        Mutant.ofPostgres(
                "a batch that takes no stripes", LOCKS + "batchWaitsForAbsenceCheck", JUDGED)
            .edit(
                "storage/LockStripes.java",
                "lock + \" IN ROW EXCLUSIVE MODE; \" + sql()",
                "lock + \" IN ROW EXCLUSIVE MODE\""),
        Mutant.ofPostgres(
                "a large batch that does not lock its table",
                LOCKS + "putWaitsForLargeBatch",
                JUDGED)
            .edit(
                "storage/LockStripes.java",
                "locks.put(all(table.table()), alone)",
                "locks.put(all(table.table()), false)"),
        Mutant.ofPostgres(
                "a batch that does not lock the items",
                FENCE + "alterWaitsForIndexOnlyBatch",
                WAITS)
            .edit(
                "storage/LockStripes.java", "lock + \" IN ROW EXCLUSIVE MODE; \" + sql()", "sql()"),
        Mutant.ofPostgres(
                "a change of a definition that locks nothing",
                FENCE + "alterWaitsForWriterThatSawOldRevision",
                WAITS)
            .edit(
                "storage/TableOperations.java",
                "session.execute(\"LOCK TABLE \" + items + \" IN SHARE ROW EXCLUSIVE MODE\");",
                ""),
        Mutant.ofPostgres(
                "a change of a definition that lets writers in",
                FENCE + "alterWaitsForWriterThatSawOldRevision",
                WAITS)
            .edit(
                "storage/TableOperations.java",
                "IN SHARE ROW EXCLUSIVE MODE",
                "IN SHARE UPDATE EXCLUSIVE MODE"),
        Mutant.ofPostgres(
                "stale revision accepted by a single write",
                FENCE + "rejectsWriterThatWaitedForAlter",
                "DDB-5/fence")
            .edit("storage/SingleWrite.java", "AND f.revision = ?", "AND f.revision >= ?"),
        Mutant.ofPostgres(
                "stale revision accepted by puts together",
                FENCE + "rejectsWriterThatWaitedForAlter",
                "DDB-5/fence")
            .edit("storage/PutStatement.java", "AND f.revision = ?", "AND f.revision >= ?"),
        Mutant.ofPostgres(
                "puts whose session ended that count as not applied",
                "io.stillpoint.postgres.storage.CommitterTest#"
                    + "reportsUnknownForEachPutAfterConnectionLoss",
                "DDB-12/unknown")
            .edit(
                "storage/Committer.java",
                "commits -> commits.settled(put.batch, unknown, CommitOutcome.Applied.WITHOUT_OLD)",
                "commits -> new CommitOutcome.Transient(unknown.reason())"),
        Mutant.ofPostgres(
                "puts cut short that wait on a connection each",
                "io.stillpoint.postgres.storage.CommitterTest#"
                    + "retriesCanceledGroupWithoutExhaustingPool",
                "DDB-11/tables")
            .edit(
                "storage/Committer.java",
                "cut.add(put);",
                "later(put.outcome, commits -> commits.commit(put.batch, put.deadline));"),
        Mutant.ofPostgres(
                "stale revision accepted by a batch",
                CONTRACT + "Catalogs#rejectsBatchWithStaleRevision",
                "DDB-5/fence")
            .edit(
                "storage/CommitBatch.java",
                "if (!fence.admits(table)) {",
                "if (fence.state() == null) {"),
        Mutant.ofPostgres(
                "stale revision accepted by a read",
                CONTRACT + "Reads#rejectsReadWithStaleRevision",
                "DDB-5/read-fence")
            .edit(
                "catalog/Fence.java",
                "state == TableState.LIVE && revision == planned.revision()",
                "state == TableState.LIVE"),
        Mutant.ofPostgres(
                "no tombstone", FENCE + "rejectsDelayedCreateAfterDelete", "DDB-1/tombstone")
            .edit(
                "storage/Catalog.java",
                "\"UPDATE fence SET state = ?, spaces = '{}' WHERE table_id = ?\"",
                "\"DELETE FROM fence WHERE state <> ? AND table_id = ?\""),
        Mutant.ofPostgres(
                "a batch that judges nothing",
                COMMITS + "rejectsWholeBatchOnFailedExpectation",
                "DDB-4/expectation")
            .edit("storage/CommitBatch.java", "if (!failed.isEmpty()) {", "if (failed == null) {"),
        Mutant.ofPostgres(
                "a mismatch of the first failure alone",
                COMMITS + "rejectsWholeBatchOnFailedExpectation",
                "DDB-4/every-expectation")
            .edit(
                "storage/CommitBatch.java",
                "        failed.add(i);",
                "        if (failed.isEmpty()) {\n          failed.add(i);\n        }"),
        Mutant.ofPostgres(
                "an upsert where an entry is expected",
                COMMITS + "detectsDeleteAndRecreate",
                "DDB-4/recreated")
            .edit(
                "storage/SingleWrite.java",
                "\" WHERE e.p = ? AND e.d = ? AND e.w = ?\"",
                "\" WHERE e.p = ? AND e.d = ? AND e.w <> ?\""),
        Mutant.ofPostgres(
                "an id of its own for each entry",
                COMMITS + "storesWriteIdOfBatch",
                "DDB-4/write-id")
            .edit(
                "storage/SingleWrite.java",
                "batch.writeId().bytes().array()",
                "io.stillpoint.api.storage.WriteId.fresh().bytes().array()"),
        Mutant.ofPostgres("an upper bound that is inclusive", RANGE, "DDB-3/range")
            .edit("storage/KeyBounds.java", ": \" AND p < ?\"", ": \" AND p <= ?\""),
        Mutant.ofPostgres("a lower bound that is exclusive", RANGE, "DDB-3/range")
            .edit("storage/KeyBounds.java", "\" WHERE p >= ?\"", "\" WHERE p > ?\""),
        Mutant.ofPostgres(
                "a page that does not end at its bytes",
                CONTRACT + "Ranges#endsPageAtByteLimit",
                "DDB-3/page-bytes")
            .edit("storage/RangeReads.java", " || bytes >= request.maxBytes()", ""),
        Mutant.ofPostgres("an order by the prefix alone", LONG, "PG-10/order")
            .edit("storage/KeyBounds.java", "\"p DESC, t DESC\" : \"p, t\"", "\"p DESC\" : \"p\""),
        Mutant.ofPostgres("keys of one prefix that are one", LONG, "PG-10/unique")
            .edit(
                "catalog/StoredKey.java",
                "Arrays.copyOf(MessageDigest.getInstance(\"SHA-256\").digest(rest), DIGEST)",
                "Arrays.copyOf(MessageDigest.getInstance(\"SHA-256\").digest(NONE), DIGEST)"),
        Mutant.ofPostgres(
                "two intents active in one scope",
                CONTRACT + "IntentRows#allowsOneActiveIntentPerScope",
                "COORD-3/one-active")
            .edit(
                "database/Migrations.java",
                "CREATE UNIQUE INDEX one_active_intent",
                "CREATE INDEX one_active_intent"),
        Mutant.ofPostgres(
                "a revision that begins anew",
                CONTRACT + "RevisionRows#neverReusesRowRevision",
                "COORD-1/never-again")
            .edit(
                "coordination/PostgresKeyValueStore.java",
                "create.setLong(3, revision);",
                "revision = 1;\n                create.setLong(3, revision);"),
        Mutant.ofPostgres(
                "a discarded transaction that is committed",
                DATABASE + "rollbackOnlyTransactionReturnsResultWithoutWriting",
                "DDB-4/discarded")
            .edit("database/Database.java", "if (session.isDiscarded()) {", "if (false) {"),
        Mutant.ofPostgres(
                "a connection lost in a commit that counts as not applied",
                DATABASE + "reportsUnknownAfterConnectionLossInAutoCommit",
                "DDB-12/unknown")
            .edit(
                "database/SqliteErrors.java",
                "return isConnectionLost(e)\n        || state(e).isEmpty()",
                "return state(e).isEmpty()"),
        Mutant.ofPostgres(
                "keys that are held, and changed by others",
                CONTRACT + "Locks#blocksOtherWritersOnLockedKeys",
                "DDB-4/locked")
            .edit(
                "storage/PostgresKeyLock.java",
                "relation.key(key.key()), true);",
                "relation.key(key.key()), false);"),
        Mutant.ofPostgres(
                "a load that leaves out what COPY refuses",
                CONTRACT + "Ranges#bulkLoadReplacesExistingEntries",
                "DDB-3/load")
            .edit(
                "storage/BulkLoader.java",
                "ROLLBACK TO SAVEPOINT copy\");\n      return false;",
                "ROLLBACK TO SAVEPOINT copy\");\n      return true;"),
        Mutant.ofPostgres(
                "a lost COMMIT that nobody asks for",
                LOST + "reportsNotAppliedWhenCommitNeverArrives",
                "DDB-12/aborted")
            .edit(
                "harness/Commits.java",
                "return \"aborted\".equals(status);",
                "return status.isEmpty();"),
        Mutant.ofPostgres(
                "any lost COMMIT that counts as undone",
                LOST + "neverReportsNotAppliedWhenResponseIsLost",
                "DDB-12/committed")
            .edit(
                "harness/Commits.java",
                "return \"aborted\".equals(status);",
                "return !status.isEmpty();"));
  }
}
