package io.stillpoint.tck.mutant;

import java.util.List;

/** SQLite mutants that break batches and revision checks. */
final class BatchMutants {
  private static final String FILE = "SqliteFileContractTest$";
  private static final String SYNC = "SqliteSyncTest#syncsCommitBeforeAcknowledging";
  private static final String COMMITS = FILE + "Commits#";
  private static final String CHECK = "check(connection, i, changes.get(i), old, failed);";

  private BatchMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.of(
                "operation runs without a savepoint",
                COMMITS + "rollsBackBatchThatFailsPartway",
                "DDB-4/failed-halfway")
            .edit(
                "database/Writer.java",
                "boolean savepoint = !task.isSingleStatement();",
                "boolean savepoint = false;"),
        Mutant.of(
                "acknowledged before the commit",
                FILE + "Concurrent#readsEveryAcknowledgedWrite",
                "DDB-12/acknowledged-is-seen")
            .edit(
                "database/Writer.java",
                "    try {\n      connection.execute(\"COMMIT\");",
                "    group.forEach(WriteTask::markCommitted);\n"
                    + "    try {\n      connection.execute(\"COMMIT\");"),
        Mutant.of("acknowledged before the sync", SYNC, "LITE-6/synced-first")
            .edit(
                "database/Writer.java",
                "    try {\n      connection.execute(\"COMMIT\");",
                "    group.forEach(WriteTask::markCommitted);\n"
                    + "    try {\n      connection.execute(\"COMMIT\");"),
        Mutant.of("commits that do not sync", SYNC, "LITE-6/synced-first")
            .edit(
                "database/Connection.java", "PRAGMA synchronous=FULL", "PRAGMA synchronous=NORMAL"),
        Mutant.of(
                "stale revision accepted by a batch",
                FILE + "Catalogs#rejectsBatchWithStaleRevision",
                "DDB-5/fence")
            .edit(
                "storage/CommitBatch.java",
                "catalog.fence(planned);",
                "catalog.current(planned.table()) == null ? planned.fence(null) : catalog.fence(catalog.require(planned.table()).table().at());"),
        Mutant.of(
                "stale revision accepted by a read",
                FILE + "Reads#rejectsReadWithStaleRevision",
                "DDB-5/read-fence")
            .edit(
                "storage/PointReads.java",
                "if (row.table().revision() != table.revision()) {",
                "if (row.table().revision() < 0) {")
            .edit(
                "storage/PointReads.java",
                "if (rows.getLong(1) != table.revision() || ",
                "if (rows.getLong(1) < 0 || "),
        Mutant.of(
                "stale revision accepted by alter",
                FILE + "Catalogs#rejectsAlterWithStaleRevision",
                "COORD-1/alter")
            .edit(
                "storage/TableOperations.java",
                "row.table().altered(expected, ",
                "row.table().altered(Math.max(expected, row.table().revision()), "),
        Mutant.of(
                "delete ignores the revision",
                FILE + "Catalogs#rejectsDeleteWithStaleRevision",
                "COORD-1/delete")
            .edit(
                "storage/TableOperations.java",
                "deleting(planned.revision())",
                "deleting(table.revision())"),
        Mutant.of(
                "alter does not raise the revision",
                FILE + "Catalogs#rejectsBatchWithStaleRevision",
                "DDB-5/fence")
            .edit(
                "storage/TableOperations.java",
                "    Set<Relation> before = row.relations();",
                "    altered = new StoredTable(id, altered.account(), altered.name(), expected,"
                    + " altered.state(), altered.spaces(), document);\n"
                    + "    Set<Relation> before = row.relations();"),
        Mutant.of(
                "write id not checked", COMMITS + "matchesOnlyCurrentWriteId", "DDB-4/expectation")
            .edit(
                "storage/CommitBatch.java",
                "return change.expectation().isMetBy(current);",
                "return change.expectation() != Expectation.absent() || current == null;"),
        Mutant.of(
                "absence not checked",
                COMMITS + "failsAbsentExpectationOnExistingEntry",
                "DDB-4/expectation")
            .edit(
                "storage/CommitBatch.java",
                "return change.expectation().isMetBy(current);",
                "return change.expectation() == Expectation.absent()"
                    + " || change.expectation().isMetBy(current);"),
        Mutant.of(
                "delete and recreate seen as unchanged",
                COMMITS + "detectsDeleteAndRecreate",
                "DDB-4/recreated")
            .edit(
                "storage/Rows.java",
                "put.setBytes(2, writeId.bytes().array());",
                "put.setBytes(2, java.nio.ByteBuffer.allocate(16).putLong("
                    + "value.hashCode()).putLong(1).array());"),
        Mutant.of(
                "index entry outside the batch",
                COMMITS + "writesNoIndexEntryForRejectedBatch",
                "DDB-5/in-the-batch")
            .edit(
                "storage/CommitBatch.java",
                CHECK,
                "if (changes.get(i).space() >= 16) {\n        write(connection, changes.get(i));\n"
                    + "      }\n      "
                    + CHECK),
        Mutant.of(
                "batch writes before all checks pass",
                COMMITS + "rejectsWholeBatchOnFailedExpectation",
                "DDB-4/all-or-nothing")
            .edit(
                "storage/CommitBatch.java",
                CHECK,
                CHECK
                    + "\n      if (!failed.containsKey(i)) {\n"
                    + "        write(connection, changes.get(i));\n      }"),
        Mutant.of(
                "expired commit reported as not applied but still runs",
                FILE + "Lifecycles#completesCommitsSoonAfterDeadline",
                "DDB-12/deadline-outcome")
            .edit(
                "database/WriteTask.java",
                "return state.compareAndSet(State.QUEUED, State.STARTED);",
                "return true;")
            .edit("database/WriteTask.java", "if (deadline.hasPassed()) {", "if (false) {"),
        Mutant.of(
                "multi-key read spans transactions",
                FILE + "Concurrent#readsMultipleKeysAtomically",
                "DDB-11/one-instant")
            .edit(
                "storage/PointReads.java",
                "T read = body.run();",
                "connection.rollback();\n    T read = body.run();\n"
                    + "    connection.execute(\"BEGIN\");"),
        Mutant.of(
                "cache serves a key during its commit",
                "io.stillpoint.sqlite.storage.ItemCacheTest#hidesKeyUntilItsWriteCommits",
                "DDB-11/cache-during-commit")
            .edit("storage/ItemCache.java", "isWrittenSince(key, endedTransactions)", "false"),
        Mutant.of(
                "cache keeps a read that overlapped a write",
                "io.stillpoint.sqlite.storage.ItemCacheTest#ignoresReadThatOverlappedWrite",
                "DDB-11/cache-late-fill")
            .edit("storage/ItemCache.java", "!isWrittenSince(keys.get(i), stamp)", "true"),
        Mutant.of(
                "cache keeps an undone write",
                "io.stillpoint.sqlite.storage.ItemCacheTest#discardsRolledBackWrites",
                "DDB-11/cache-undone")
            .edit("storage/ItemCache.java", "endTransaction(!undone)", "endTransaction(true)"),
        Mutant.of(
                "revision reused after a delete",
                FILE + "RevisionRows#neverReusesRowRevision",
                "COORD-1/never-again")
            .edit(
                "coordination/SqliteKeyValueStore.java",
                "RevisionSql.appendToLedger(connection, collection, key, action, PURGE)",
                "expected + 1"),
        Mutant.of(
                "two active intents in one scope",
                FILE + "IntentRows#allowsOneActiveIntentPerScope",
                "COORD-3/one-active")
            .edit("coordination/SqliteIntents.java", "holder.isPresent()", "false")
            .edit("database/Migrations.java", "CREATE UNIQUE INDEX", "CREATE INDEX"));
  }
}
