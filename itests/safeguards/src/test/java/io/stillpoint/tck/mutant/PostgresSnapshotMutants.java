package io.stillpoint.tck.mutant;

import java.util.List;

/** Mutants of PostgreSQL's snapshots and their interaction with deletes. */
final class PostgresSnapshotMutants {
  private static final String CONTRACT = "PostgresContractTest$";
  private static final String RELEASES = CONTRACT + "Releases#";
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
                    CONTRACT + "Isolation#isolatesItemsFromLaterWrites",
                    "CONF-1/version")
                .edit(
                    "database/Session.java",
                    "ISOLATION LEVEL REPEATABLE READ, READ ONLY",
                    "ISOLATION LEVEL READ COMMITTED, READ ONLY")),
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
                "missing relation (42P01) is not reported as table not found",
                DELETE + "handlesDeleteAfterDefinitionIsRead",
                "PG-6/not-found")
            .edit(
                "snapshot/PostgresSnapshots.java",
                "if (SqlErrors.isUndefinedRelation(e)) {",
                "if (false) {"),
        Mutant.ofPostgres(
                "transaction stays open after the last page",
                RELEASES + "releasesPermitWithLastItem",
                "SNAP-2/drained")
            .edit(
                "snapshot/PostgresSnapshot.java",
                "transaction.end(cause",
                "if (cause != End.DRAINED) transaction.end(cause"),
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
                "reader check never finds a reader",
                DELETE + "staysDeletingUntilSnapshotEnds",
                "DROP-1/at-once")
            .edit(
                "catalog/BlockingSession.java",
                "session.isTrue(sql, session.textArray(relations))",
                "false"),
        Mutant.ofPostgres(
                "each relation gets its own lock budget",
                WAITS + "sharesOneLockBudgetAcrossRelations",
                "DROP-2/one-budget")
            .edit("catalog/RelationDrops.java", "(end - System.nanoTime()) / 1_000_000", "1000"));
  }
}
