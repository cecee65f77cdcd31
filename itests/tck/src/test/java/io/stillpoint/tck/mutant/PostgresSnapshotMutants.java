package io.stillpoint.tck.mutant;

import java.util.List;

/** Broken snapshots and deletes of PostgreSQL's. */
final class PostgresSnapshotMutants {
  private static final String CONTRACT = "PostgresSnapshotTest$";
  private static final String RELEASES = CONTRACT + "Releases#";
  private static final String ONE = "io.stillpoint.postgres.snapshot.SnapshotTransactionTest#";
  private static final String MANY = "io.stillpoint.postgres.snapshot.ManyDeletesTest#";
  private static final String WAITS = "io.stillpoint.postgres.snapshot.DropWaitsTest#";
  private static final String DELETE = "io.stillpoint.postgres.snapshot.OpenAndDeleteTest#";

  /** A pause that the open comes to before its instant is fixed. */
  private static final String PINNED =
      """
            PinnedTable pinned = PinnedTable.find(session, account, name);
            definitionRead.run();
      """;

  private static final String PAUSED_BEFORE =
      """
            definitionRead.run();
            PinnedTable pinned = PinnedTable.find(session, account, name);
      """;

  private PostgresSnapshotMutants() {}

  /** Each page by a statement of its own that walks past the pages before it. */
  private static Mutant offsetPages(Mutant mutant) {
    return mutant
        .edit(
            "snapshot/PageQuery.java",
            "  private ResultSet rows;",
            "  private int from;\n  private ResultSet rows;")
        .edit(
            "snapshot/PageQuery.java",
            "session.prepare(space.rows())",
            "session.prepare(space.rows() + \" OFFSET \" + from + \" LIMIT \" + (most + 1))")
        .edit(
            "snapshot/PageQuery.java",
            "    return new ArrayDeque<>(page);",
            "    from += page.size();\n    read(space);\n    return new ArrayDeque<>(page);");
  }

  static List<Mutant> all() {
    return List.of(
        Mutant.ofPostgres(
                "READ COMMITTED with the cursor",
                CONTRACT + "PausedOpens#staysConsistentWhenPausedAfterDefinition",
                "CONF-2/second-write")
            .edit(
                "database/Session.java",
                "ISOLATION LEVEL REPEATABLE READ, READ ONLY",
                "ISOLATION LEVEL READ COMMITTED, READ ONLY"),
        offsetPages(
            Mutant.ofPostgres(
                    "OFFSET pages, each of its own instant",
                    CONTRACT + "OneInstant#isolatesItemsFromLaterWrites",
                    "CONF-1/version")
                .edit(
                    "database/Session.java",
                    "ISOLATION LEVEL REPEATABLE READ, READ ONLY",
                    "ISOLATION LEVEL READ COMMITTED, READ ONLY")),
        offsetPages(
                Mutant.ofPostgres(
                    "OFFSET pages of one instant",
                    CONTRACT + "OneInstant#isolatesItemsFromLaterWrites",
                    "CONF-1/version"))
            .survivesBecause(
                "the instant has the same rows in the same order for every statement of its"
                    + " transaction; such pages are only slow"),
        Mutant.ofPostgres(
                "a pause before the instant",
                CONTRACT + "PausedOpens#staysConsistentWhenPausedAfterDefinition",
                "CONF-2/second-write")
            .edit("catalog/DefinitionLock.java", PINNED, PAUSED_BEFORE),
        Mutant.ofPostgres(
                "the same with a change of the definition that takes 2.5 s",
                CONTRACT + "PausedOpens#staysConsistentWhenPausedAfterDefinition",
                "CONF-2/second-write")
            .edit("catalog/DefinitionLock.java", PINNED, PAUSED_BEFORE)
            .edit(
                "storage/TableOperations.java",
                "session.execute(SHORT_WAIT);\n    StoredTable",
                "session.execute(\"SELECT pg_sleep(2.5)\");\n    StoredTable"),
        Mutant.ofPostgres(
                "the separate layout's barrier on the shared one",
                MANY + "opensSnapshotWhileNineDeletesWait",
                "PG-5/one-connection")
            .edit(
                "catalog/DefinitionLock.java",
                "if (databases.areOne()) {",
                "if (databases == null) {"),
        Mutant.ofPostgres(
                "no lock of the relations",
                DELETE + "defersDeleteAfterRelationsAreLocked",
                "PG-6/deferred")
            .edit(
                "catalog/PinnedTable.java",
                "\"LOCK TABLE \" + relation + \" IN ACCESS SHARE MODE\"",
                "\"SELECT 1\""),
        Mutant.ofPostgres(
                "the same, met by a delete that found no reader",
                CONTRACT + "Endings#completesWhenOpenedDuringDelete",
                "CONF-6/late-open")
            .edit(
                "catalog/PinnedTable.java",
                "\"LOCK TABLE \" + relation + \" IN ACCESS SHARE MODE\"",
                "\"SELECT 1\""),
        Mutant.ofPostgres(
                "a lock that holds writers up", ONE + "takesOnlyAccessShareLocks", "PG-3/locks")
            .edit("catalog/PinnedTable.java", "IN ACCESS SHARE MODE", "IN SHARE MODE"),
        Mutant.ofPostgres(
                "an open that waits for writers",
                CONTRACT + "HeldCommits#opensWithoutWaitingForBlockedCommit",
                "CONF-2/held-commit")
            .edit("catalog/PinnedTable.java", "IN ACCESS SHARE MODE", "IN SHARE MODE"),
        Mutant.ofPostgres(
                "42P01 not mapped", DELETE + "handlesDeleteAfterDefinitionIsRead", "PG-6/not-found")
            .edit(
                "snapshot/PostgresSnapshots.java",
                "if (Failures.isUndefinedRelation(e)) {",
                "if (false) {"),
        Mutant.ofPostgres(
                "the permit kept at the end",
                RELEASES + "releasesPermitWithLastItem",
                "SNAP-2/drained")
            .edit("snapshot/OpenSnapshot.java", "        permit.run();\n", ""),
        Mutant.ofPostgres(
                "the permit kept by an open that is refused",
                CONTRACT + "Refusals#rejectsSnapshotOfMissingTable",
                "SNAP-8/refused-open-keeps-nothing")
            .edit(
                "snapshot/PostgresSnapshots.java",
                "open.end(Wake.SNAPSHOT_NOT_OPENED, \"it was not opened\");",
                "held.close();"),
        Mutant.ofPostgres(
                "the last page keeps its transaction",
                RELEASES + "releasesPermitWithLastItem",
                "SNAP-2/drained")
            .edit(
                "snapshot/PostgresSnapshot.java",
                "    open.end(how",
                "    if (how != End.DRAINED)\n      open.end(how"),
        Mutant.ofPostgres(
                "an error that is thrown again",
                RELEASES + "throwsOnceAndReleasesOnFailedFetch",
                "SNAP-3/thrown-once")
            .edit(
                "support/snapshot/PagedSnapshot.java",
                "        told = true;\n        page = new ArrayDeque<>();",
                ""),
        Mutant.ofPostgres(
                "an error that keeps everything",
                RELEASES + "throwsOnceAndReleasesOnFailedFetch",
                "SNAP-2/failed")
            .edit(
                "snapshot/SnapshotPageReader.java",
                "    snapshot.end(Wake.SNAPSHOT_FAILED, why);\n    return earlier",
                "    return earlier")
            .edit("support/snapshot/PagedSnapshot.java", EndMutants.FAILURE_ENDS, ""),
        Mutant.ofPostgres(
                "more permits than there are",
                CONTRACT + "Refusals#failsFastWithoutFreePermit",
                "SNAP-6/limit")
            .edit(
                "database/Permits.java",
                "free.getAndUpdate(left -> Math.max(0, left - 1)) == 0",
                "free.getAndUpdate(left -> Math.max(0, left - 1)) < 0"),
        Mutant.ofPostgres(
                "one page that is the whole table",
                CONTRACT + "OneInstant#isolatesItemsFromLaterWrites",
                "CONF-1/paged")
            .edit("snapshot/PageQuery.java", "page.size() < most && ", ""),
        Mutant.ofPostgres(
                "the index's order for keys that it has in part",
                "io.stillpoint.postgres.snapshot.LongKeySnapshotTest#returnsLongKeysInOrder",
                "PG-10/snapshot")
            .edit(
                "snapshot/PageQuery.java",
                "if (space.isOutOfOrder(rows)) {",
                "if (space == null) {"),
        Mutant.ofPostgres(
                "an order that is claimed without an index",
                ONE + "streamsUnorderedWithoutKeyIndex",
                "PG-9/unordered")
            .edit(
                "snapshot/PostgresSnapshots.java",
                "new SpaceRows(table.id(), Spaces.ITEMS, true).isKeyOrdered(session)",
                "true"),
        Mutant.ofPostgres(
                "an index without its relation described",
                ONE + "omitsIndexWithMissingRelation",
                "PG-8/left-out")
            .edit(
                "snapshot/PostgresSnapshots.java",
                "spaces.retainAll(pinned.lock(session));",
                "pinned.lock(session);"),
        Mutant.ofPostgres(
                "an ended session that is an internal error",
                ONE + "expiresOnceWhenSessionIsTerminated",
                "PG-7/expired")
            .edit(
                "snapshot/SnapshotPageReader.java",
                "earlier != null || Failures.endsSnapshot(e)",
                "earlier != null"),
        Mutant.ofPostgres(
                "an undecodable entry that keeps its permit",
                ONE + "failsStreamOnUndecodableEntry",
                "PG-7/freed")
            .edit(
                "snapshot/SnapshotPageReader.java",
                "      snapshot.end(Wake.SNAPSHOT_FAILED, why);\n      throw new",
                "throw new")
            .edit("support/snapshot/PagedSnapshot.java", EndMutants.FAILURE_ENDS, ""),
        Mutant.ofPostgres(
                "a close that waits for the fetch",
                ONE + "closeAbortsBlockedFetch",
                "SNAP-2/close-during-fetch")
            .edit("snapshot/OpenSnapshot.java", "      held.kill();\n", ""),
        Mutant.ofPostgres(
                "a page that may take for ever", ONE + "expiresWhenPageTimesOut", "SNAP-2/silent")
            .edit(
                "snapshot/OpenSnapshot.java",
                "killAfter(patience,",
                "killAfter(patience.plusDays(1),"),
        Mutant.ofPostgres(
                "a probe that finds no reader",
                DELETE + "staysDeletingUntilSnapshotEnds",
                "DROP-1/at-once")
            .edit("catalog/BlockingSession.java", "return rows.getBoolean(1);", "return false;"),
        Mutant.ofPostgres(
                "a budget for each relation",
                WAITS + "sharesOneLockBudgetAcrossRelations",
                "DROP-2/one-budget")
            .edit("catalog/RelationDrops.java", "(end - System.nanoTime()) / 1_000_000", "1000"),
        Mutant.ofPostgres(
                "a dropped index that keeps its relation",
                DELETE + "dropsRelationOfDeletedIndex",
                "DDB-5/index-gone")
            .edit("storage/TableOperations.java", "Catalog.reclaim(session, id, dropped, 0);", ""),
        Mutant.ofPostgres(
                "a deferred table whose row stays",
                DELETE + "staysDeletingUntilSnapshotEnds",
                "DROP-6/goes-away")
            .edit("catalog/PendingDrops.java", "      Catalog.remove(session, table);\n", ""));
  }
}
