package io.stillpoint.tck.mutant;

import java.util.List;

/** Mutants of PostgreSQL's snapshots and their interaction with deletes. */
final class PostgresSnapshotMutants {
  private static final String CONTRACT = "PostgresSnapshotTest$";
  private static final String RELEASES = CONTRACT + "Releases#";
  private static final String TRANSACTION =
      "io.stillpoint.postgres.snapshot.SnapshotTransactionTest#";
  private static final String MANY = "io.stillpoint.postgres.snapshot.ManyDeletesTest#";
  private static final String WAITS = "io.stillpoint.postgres.snapshot.DropWaitsTest#";
  private static final String DELETE = "io.stillpoint.postgres.snapshot.OpenAndDeleteTest#";

  /** Swapping these two lines makes an open pause before its point in time is fixed. */
  private static final String PINNED =
      """
            PinnedTable pinned = PinnedTable.find(session, account, name);
            afterDefinitionRead.run();
      """;

  private static final String PAUSED_BEFORE =
      """
            afterDefinitionRead.run();
            PinnedTable pinned = PinnedTable.find(session, account, name);
      """;

  private PostgresSnapshotMutants() {}

  /** Replaces the cursor with one OFFSET query per page. */
  private static Mutant offsetPages(Mutant mutant) {
    return mutant
        .edit(
            "snapshot/PageCursor.java",
            "  private ResultSet rows;",
            "  private int from;\n  private ResultSet rows;")
        .edit(
            "snapshot/PageCursor.java",
            "session.prepare(space.rowsSql())",
            "session.prepare(space.rowsSql() + \" OFFSET \" + from + \" LIMIT \" + (maxEntries + 1))")
        .edit(
            "snapshot/PageCursor.java",
            "    return new ArrayDeque<>(page);",
            "    from += page.size();\n    execute(space);\n    return new ArrayDeque<>(page);");
  }

  static List<Mutant> all() {
    return List.of(
        Mutant.ofPostgres(
                "cursor runs under READ COMMITTED",
                CONTRACT + "PausedOpens#staysConsistentWhenPausedAfterDefinition",
                "CONF-2/second-write")
            .edit(
                "database/Session.java",
                "ISOLATION LEVEL REPEATABLE READ, READ ONLY",
                "ISOLATION LEVEL READ COMMITTED, READ ONLY"),
        offsetPages(
            Mutant.ofPostgres(
                    "OFFSET paging under READ COMMITTED",
                    CONTRACT + "OneInstant#isolatesItemsFromLaterWrites",
                    "CONF-1/version")
                .edit(
                    "database/Session.java",
                    "ISOLATION LEVEL REPEATABLE READ, READ ONLY",
                    "ISOLATION LEVEL READ COMMITTED, READ ONLY")),
        offsetPages(
                Mutant.ofPostgres(
                    "OFFSET paging under REPEATABLE READ",
                    CONTRACT + "OneInstant#isolatesItemsFromLaterWrites",
                    "CONF-1/version"))
            .survivesBecause(
                "every statement of the transaction sees the same rows in the same order, so "
                    + "OFFSET paging is slow but correct"),
        Mutant.ofPostgres(
                "snapshot is taken after the pause",
                CONTRACT + "PausedOpens#staysConsistentWhenPausedAfterDefinition",
                "CONF-2/second-write")
            .edit("catalog/DefinitionLock.java", PINNED, PAUSED_BEFORE),
        Mutant.ofPostgres(
                "snapshot is taken after the pause, and alter takes 2.5 s",
                CONTRACT + "PausedOpens#staysConsistentWhenPausedAfterDefinition",
                "CONF-2/second-write")
            .edit("catalog/DefinitionLock.java", PINNED, PAUSED_BEFORE)
            .edit(
                "catalog/TableDdl.java",
                "session.execute(SHORT_LOCK_TIMEOUT); StoredTable",
                "session.execute(\"SELECT pg_sleep(2.5)\"); StoredTable"),
        Mutant.ofPostgres(
                "shared layout takes the definition lock",
                MANY + "opensSnapshotWhileNineDeletesWait",
                "PG-5/one-connection")
            .edit(
                "catalog/DefinitionLock.java",
                "if (databases.isShared()) {",
                "if (databases == null) {"),
        Mutant.ofPostgres(
                "snapshot does not lock its relations",
                DELETE + "defersDeleteAfterRelationsAreLocked",
                "PG-6/deferred")
            .edit(
                "catalog/PinnedTable.java",
                "\"LOCK TABLE \" + relation + \" IN ACCESS SHARE MODE\"",
                "\"SELECT 1\""),
        Mutant.ofPostgres(
                "snapshot does not lock its relations while a delete is in flight",
                CONTRACT + "Endings#completesWhenOpenedDuringDelete",
                "CONF-6/late-open")
            .edit(
                "catalog/PinnedTable.java",
                "\"LOCK TABLE \" + relation + \" IN ACCESS SHARE MODE\"",
                "\"SELECT 1\""),
        Mutant.ofPostgres(
                "snapshot's lock blocks writers",
                TRANSACTION + "takesOnlyAccessShareLocks",
                "PG-3/locks")
            .edit("catalog/PinnedTable.java", "IN ACCESS SHARE MODE", "IN SHARE MODE"),
        Mutant.ofPostgres(
                "snapshot open waits for writers",
                CONTRACT + "HeldCommits#opensWithoutWaitingForBlockedCommit",
                "CONF-2/held-commit")
            .edit("catalog/PinnedTable.java", "IN ACCESS SHARE MODE", "IN SHARE MODE"),
        Mutant.ofPostgres(
                "missing relation (42P01) is not reported as table not found",
                DELETE + "handlesDeleteAfterDefinitionIsRead",
                "PG-6/not-found")
            .edit(
                "snapshot/PostgresSnapshots.java",
                "if (SqlErrors.isUndefinedRelation(e)) {",
                "if (false) {"),
        Mutant.ofPostgres(
                "ended snapshot keeps its permit",
                RELEASES + "releasesPermitWithLastItem",
                "SNAP-2/drained")
            .edit("snapshot/SnapshotTransaction.java", "releasePermit.run();", ""),
        Mutant.ofPostgres(
                "rejected open keeps its permit",
                CONTRACT + "Refusals#rejectsSnapshotOfMissingTable",
                "SNAP-8/refused-open-keeps-nothing")
            .edit(
                "snapshot/PostgresSnapshots.java",
                "transaction.end(WakeReason.SNAPSHOT_NOT_OPENED, \"the snapshot failed to open\");",
                "connection.close();"),
        Mutant.ofPostgres(
                "transaction stays open after the last page",
                RELEASES + "releasesPermitWithLastItem",
                "SNAP-2/drained")
            .edit(
                "snapshot/PostgresSnapshot.java",
                "transaction.end(cause",
                "if (cause != End.DRAINED) transaction.end(cause"),
        Mutant.ofPostgres(
                "error is thrown twice",
                RELEASES + "throwsOnceAndReleasesOnFailedFetch",
                "SNAP-3/thrown-once")
            .edit(
                "support/snapshot/PagedSnapshot.java",
                "        errorThrown = true;\n        page = new ArrayDeque<>();",
                ""),
        Mutant.ofPostgres(
                "failed snapshot keeps its resources",
                RELEASES + "throwsOnceAndReleasesOnFailedFetch",
                "SNAP-2/failed")
            .edit(
                "snapshot/SnapshotPageReader.java",
                "transaction.end(WakeReason.SNAPSHOT_FAILED, reason); return endReason",
                "return endReason")
            .edit("support/snapshot/PagedSnapshot.java", EndMutants.FAILURE_ENDS, ""),
        Mutant.ofPostgres(
                "permit limit is not enforced",
                CONTRACT + "Refusals#failsFastWithoutFreePermit",
                "SNAP-6/limit")
            .edit("support/concurrent/Permits.java", "free() == 0", "free() < 0"),
        Mutant.ofPostgres(
                "page ignores its entry limit",
                CONTRACT + "OneInstant#isolatesItemsFromLaterWrites",
                "CONF-1/paged")
            .edit("snapshot/PageCursor.java", "page.size() < maxEntries &&", ""),
        Mutant.ofPostgres(
                "long keys are returned in index order",
                "io.stillpoint.postgres.snapshot.LongKeySnapshotTest#returnsLongKeysInOrder",
                "PG-10/snapshot")
            .edit(
                "snapshot/PageCursor.java",
                "if (space.mayBeOutOfOrder(rows)) {",
                "if (space == null) {"),
        Mutant.ofPostgres(
                "key order is claimed without an index",
                TRANSACTION + "streamsUnorderedWithoutKeyIndex",
                "PG-9/unordered")
            .edit(
                "snapshot/PostgresSnapshots.java",
                "new SpaceQuery(table.id(), Spaces.ITEMS, true).isKeyOrdered(session)",
                "true"),
        Mutant.ofPostgres(
                "index with a missing relation is described",
                TRANSACTION + "omitsIndexWithMissingRelation",
                "PG-8/left-out")
            .edit(
                "snapshot/PostgresSnapshots.java",
                "spaces.retainAll(pinned.lock(session));",
                "pinned.lock(session);"),
        Mutant.ofPostgres(
                "terminated session is reported as an internal error",
                TRANSACTION + "expiresOnceWhenSessionIsTerminated",
                "PG-7/expired")
            .edit(
                "snapshot/SnapshotPageReader.java",
                "endReason != null || SqlErrors.endsSnapshot(e)",
                "endReason != null"),
        Mutant.ofPostgres(
                "undecodable entry leaks the permit",
                TRANSACTION + "failsStreamOnUndecodableEntry",
                "PG-7/freed")
            .edit(
                "snapshot/SnapshotPageReader.java",
                "transaction.end(WakeReason.SNAPSHOT_FAILED, reason); throw new",
                "throw new")
            .edit("support/snapshot/PagedSnapshot.java", EndMutants.FAILURE_ENDS, ""),
        Mutant.ofPostgres(
                "close waits for the fetch",
                TRANSACTION + "closeAbortsBlockedFetch",
                "SNAP-2/close-during-fetch")
            .edit("snapshot/SnapshotTransaction.java", "connection.kill();", ""),
        Mutant.ofPostgres(
                "page fetch has no timeout",
                TRANSACTION + "expiresWhenPageTimesOut",
                "SNAP-2/silent")
            .edit(
                "snapshot/SnapshotTransaction.java",
                "killAfter(readTimeout,",
                "killAfter(readTimeout.plusDays(1),"),
        Mutant.ofPostgres(
                "reader check never finds a reader",
                DELETE + "staysDeletingUntilSnapshotEnds",
                "DROP-1/at-once")
            .edit("catalog/BlockingSession.java", "return rows.getBoolean(1);", "return false;"),
        Mutant.ofPostgres(
                "each relation gets its own lock budget",
                WAITS + "sharesOneLockBudgetAcrossRelations",
                "DROP-2/one-budget")
            .edit("catalog/RelationDrops.java", "(end - System.nanoTime()) / 1_000_000", "1000"),
        Mutant.ofPostgres(
                "deleted index keeps its relation",
                DELETE + "dropsRelationOfDeletedIndex",
                "DDB-5/index-gone")
            .edit("catalog/TableDdl.java", "Catalog.scheduleDrop(session, id, dropped, 0);", ""),
        Mutant.ofPostgres(
                "catalog row remains after a deferred drop",
                DELETE + "staysDeletingUntilSnapshotEnds",
                "DROP-6/removed")
            .edit("catalog/PendingDrops.java", "      Catalog.remove(session, table);\n", ""));
  }
}
