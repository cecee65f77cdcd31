package io.stillpoint.tck.mutant;

import java.util.List;

/** Mutants of PostgreSQL's deletes, deferred drops and orphan handling. */
final class PostgresDropMutants {
  private static final String PACKAGE = "io.stillpoint.postgres.snapshot.";
  private static final String POLLER = PACKAGE + "PollerTest#";
  private static final String WAITS = PACKAGE + "DropWaitsTest#";
  private static final String MANY = "io.stillpoint.postgres.snapshot.ManyDeletesTest#";
  private static final String DELETE = PACKAGE + "OpenAndDeleteTest#";

  private static final String ORPHANS = PACKAGE + "OrphansTest#";
  private static final String SEPARATE_ORPHANS = PACKAGE + "SeparateOrphansTest#";

  private PostgresDropMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.ofPostgres(
                "delete borrows two connections",
                MANY + "completesMoreDeletesThanConnections",
                "PG-5/all-finish")
            .edit(
                "catalog/SharedLayout.java",
                "delayMillis, beforeDrop)",
                "delayMillis, () -> database.read(probe -> null, deadline))"),
        Mutant.ofPostgres(
                "catalog row is removed although the drop is blocked",
                DELETE + "defersForReaderThatArrivesAfterCheck",
                "PG-6/late-reader")
            .edit(
                "catalog/TableDdl.java",
                "if (RelationDrops.tryDrop(session, relations) == DropAttempt.Result.DROPPED) {",
                "if (RelationDrops.tryDrop(session, relations) != DropAttempt.Result.FAILED) {"),
        Mutant.ofPostgres(
                "blocked drop does not roll back earlier drops",
                DELETE + "defersForReaderThatArrivesAfterCheck",
                "PG-6/all-or-none")
            .edit(
                "catalog/RelationDrops.java",
                "        session.execute(\"SET LOCAL lock_timeout = \" + millis);",
                "        session.execute(\"SAVEPOINT drops\");\n"
                    + "        session.execute(\"SET LOCAL lock_timeout = \" + millis);"),
        Mutant.ofPostgres(
                "snapshot end does not wake the poller",
                POLLER + "wakesWhenSnapshotIsFullyRead",
                "DROP-8/woken")
            .edit("snapshot/SnapshotTransaction.java", "onEnd.accept(wakeReason);", ""),
        Mutant.ofPostgres(
                "last page does not end the snapshot",
                POLLER + "wakesWhenSnapshotIsFullyRead",
                "DROP-8/woken")
            .edit(
                "snapshot/PostgresSnapshot.java",
                "transaction.end(cause",
                "if (cause != End.DRAINED) transaction.end(cause"),
        Mutant.ofPostgres(
                "early close does not end the snapshot",
                POLLER + "wakesWhenSnapshotIsClosedEarly",
                "DROP-8/woken")
            .edit(
                "snapshot/PostgresSnapshot.java",
                "transaction.end(cause",
                "if (cause != End.CLOSED) transaction.end(cause"),
        Mutant.ofPostgres(
                "failed fetch does not end the snapshot",
                POLLER + "wakesWhenFetchFails",
                "DROP-8/woken")
            .edit(
                "snapshot/SnapshotPageReader.java",
                "transaction.end(WakeReason.SNAPSHOT_FAILED, reason); return endReason",
                "return endReason")
            .edit("support/snapshot/PagedSnapshot.java", EndMutants.FAILURE_ENDS, ""),
        Mutant.ofPostgres(
                "failed open keeps its resources",
                POLLER + "wakesWhenSnapshotFailsToOpen",
                "DROP-8/woken")
            .edit(
                "snapshot/PostgresSnapshots.java",
                "transaction.end(WakeReason.SNAPSHOT_NOT_OPENED, \"the snapshot failed to open\");",
                ""),
        Mutant.ofPostgres(
                "poller ignores wake-ups", POLLER + "wakesWhenSnapshotIsFullyRead", "DROP-7/active")
            .edit(
                "support/drop/DropPoller.java",
                "countWake(reason); wakeSignal.release();",
                "countWake(reason);"),
        Mutant.ofPostgres(
                "poller retries blocked drops only at the idle interval",
                POLLER + "pollsEverySecondWhileExternalReaderBlocks",
                "DROP-8/cadence")
            .edit("support/drop/DropPoller.java", "delay = min(delay, retryInterval);", ""),
        Mutant.ofPostgres(
                "poller skips its startup pass",
                POLLER + "resumesDeferredDropAfterRestart",
                "DROP-7/restart")
            .edit(
                "support/drop/DropPoller.java",
                "    try {\n      while (isRunning()) {",
                "    try {\n      wakeSignal.acquire();\n      while (isRunning()) {"),
        Mutant.ofPostgres(
                "poller waits for lock holders",
                POLLER + "dropsReleasedTableWhileOthersAreBlocked",
                "DROP-7/no-wait")
            .edit(
                "catalog/PendingDrops.java",
                "if (!blockers.stream().allMatch(BlockingSession::yields)) {",
                "if (blockers == null) {"),
        Mutant.ofPostgres(
                "deferred drop is scheduled a minute late",
                POLLER + "schedulesDeferredDropImmediately",
                "DROP-10/due")
            .edit(
                "catalog/TableDdl.java",
                "Catalog.scheduleDrop(session, id, relations, delayMillis);",
                "Catalog.scheduleDrop(session, id, relations, delayMillis + 60_000);"),
        Mutant.ofPostgres(
                "index relations are dropped before the items",
                WAITS + "letsInFlightWriterReachItsIndex",
                "DROP-2/in-the-request")
            .edit("catalog/Relation.java", "all.add(0, items(table));", "all.add(items(table));"),
        Mutant.ofPostgres(
                "deadlock (40P01) fails the delete",
                WAITS + "defersDropAfterDeadlock",
                "DROP-2/deadlock")
            .edit(
                "database/SqlErrors.java",
                "private static final String DEADLOCK = \"40P01\";",
                "private static final String DEADLOCK = \"40P99\";")
            .edit("catalog/RelationDrops.java", "      return Result.FAILED;", "      throw e;"),
        Mutant.ofPostgres(
                "cancellation (57014) fails the delete",
                WAITS + "defersDropAfterCancellation",
                "DROP-2/canceled-drop")
            .edit(
                "database/SqlErrors.java",
                "DEADLOCK.equals(state(e)) || QUERY_CANCELED.equals(state(e));",
                "DEADLOCK.equals(state(e));")
            .edit("catalog/RelationDrops.java", "      return Result.FAILED;", "      throw e;"),
        Mutant.ofPostgres(
                "every drop failure is treated as blocked",
                WAITS + "retriesFailedDropAtIdleInterval",
                "DROP-2/normal-cadence")
            .edit("catalog/RelationDrops.java", "return Result.FAILED;", "return Result.BLOCKED;"),
        Mutant.ofPostgres(
                "reclaim ignores an existing catalog row",
                ORPHANS + "findsAndReclaimsOnlyOrphans",
                "DROP-11/kept")
            .edit(
                "catalog/Orphans.java",
                "if (!reserveId(catalog, table)) {",
                "if (!reserveId(catalog, table) && table == null) {"),
        Mutant.ofPostgres(
                "table being created is treated as an orphan",
                SEPARATE_ORPHANS + "ignoresTableBeingCreated",
                "DROP-11/creating")
            .edit(
                "catalog/Orphans.java",
                "WHERE id = ANY (?::uuid[])",
                "WHERE id = ANY (?::uuid[]) AND state <> 'CREATING'"),
        Mutant.ofPostgres(
                "reclaim does not reserve the table ID",
                SEPARATE_ORPHANS + "creationDuringReclaimKeepsDataOrFails",
                "DROP-11/id")
            .edit(
                "catalog/Orphans.java",
                "return session.update(sql, table.value(), table.toString(), RowState.CREATING.name()) == 1;",
                "return true;"));
  }
}
