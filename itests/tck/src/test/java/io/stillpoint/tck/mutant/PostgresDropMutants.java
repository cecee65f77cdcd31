package io.stillpoint.tck.mutant;

import java.util.List;

/** Broken deletes of PostgreSQL's, and a broken poller. */
final class PostgresDropMutants {
  private static final String PACKAGE = "io.stillpoint.postgres.snapshot.";
  private static final String POLLER = PACKAGE + "PollerTest#";
  private static final String WAITS = PACKAGE + "DropWaitsTest#";
  private static final String VACUUM = PACKAGE + "AutovacuumTest#";
  private static final String MANY = "io.stillpoint.postgres.snapshot.ManyDeletesTest#";
  private static final String DELETE = PACKAGE + "OpenAndDeleteTest#";

  private static final String ORPHANS = PACKAGE + "OrphansTest#";
  private static final String SEPARATE_ORPHANS = PACKAGE + "SeparateOrphansTest#";

  private PostgresDropMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.ofPostgres(
                "an open that takes two connections",
                MANY + "opensSnapshotWhileNineDeletesWait",
                "PG-5/one-connection")
            .edit(
                "snapshot/PostgresSnapshots.java",
                "held = database.hold(deadline);",
                "held = database.hold(deadline); database.hold(deadline).close();"),
        Mutant.ofPostgres(
                "a probe on a second connection",
                MANY + "completesMoreDeletesThanConnections",
                "PG-5/all-finish")
            .edit(
                "catalog/SharedLayout.java",
                "session -> Tables.delete(",
                "session -> database.read(probe -> null, deadline) != null ? null :"
                    + " Tables.delete("),
        Mutant.ofPostgres(
                "a row that goes while its relations are held",
                DELETE + "defersForReaderThatArrivesAfterCheck",
                "PG-6/late-reader")
            .edit(
                "storage/TableOperations.java",
                "if (Drops.tryDrop(session, relations) == Drops.Result.DROPPED) {",
                "if (Drops.tryDrop(session, relations) != Drops.Result.FAILED) {"),
        Mutant.ofPostgres(
                "drops that are kept although one is held",
                DELETE + "defersForReaderThatArrivesAfterCheck",
                "PG-6/all-or-none")
            .edit(
                "catalog/RelationDrops.java",
                "        session.execute(\"SET LOCAL lock_timeout = \" + millis);",
                "        session.execute(\"SAVEPOINT drops\");\n"
                    + "        session.execute(\"SET LOCAL lock_timeout = \" + millis);"),
        Mutant.ofPostgres(
                "a deferred delete that wakes nobody",
                POLLER + "wakesWhenSnapshotIsClosedEarly",
                "DROP-7/active")
            .edit(
                "storage/PostgresStorage.java",
                "    if (left.isPresent()) {\n      poller.wake(Wake.TABLE_DELETED);\n    }\n",
                ""),
        Mutant.ofPostgres(
                "a dropped index that wakes nobody",
                DELETE + "dropsRelationOfDeletedIndex",
                "DDB-5/index-gone")
            .edit("storage/PostgresStorage.java", "    poller.wake(Wake.TABLE_CHANGED);\n", ""),
        Mutant.ofPostgres(
                "a delete that drops the items alone",
                PACKAGE + "StatementFaultsTest#deletesCleanlyWithoutFault",
                "DROP-3/no-orphan")
            .edit(
                "storage/TableOperations.java",
                "Drops.tryDrop(session, relations)",
                "Drops.tryDrop(session, relations.subList(0, 1))"),
        Mutant.ofPostgres(
                "an end that wakes nobody", POLLER + "wakesWhenSnapshotIsFullyRead", "DROP-8/woken")
            .edit("snapshot/OpenSnapshot.java", "        onEnd.accept(how);\n", ""),
        Mutant.ofPostgres(
                "a last page that does not end the snapshot",
                POLLER + "wakesWhenSnapshotIsFullyRead",
                "DROP-8/woken")
            .edit(
                "snapshot/PostgresSnapshot.java",
                "    open.end(how",
                "    if (how != End.DRAINED)\n      open.end(how"),
        Mutant.ofPostgres(
                "an early close that ends nothing",
                POLLER + "wakesWhenSnapshotIsClosedEarly",
                "DROP-8/woken")
            .edit(
                "snapshot/PostgresSnapshot.java",
                "    open.end(how",
                "    if (how != End.CLOSED)\n      open.end(how"),
        Mutant.ofPostgres(
                "a failed fetch that ends nothing", POLLER + "wakesWhenFetchFails", "DROP-8/woken")
            .edit(
                "snapshot/SnapshotPageReader.java",
                "    snapshot.end(Wake.SNAPSHOT_FAILED, why);\n    return earlier",
                "    return earlier")
            .edit("support/snapshot/PagedSnapshot.java", EndMutants.FAILURE_ENDS, ""),
        Mutant.ofPostgres(
                "an open that is cut off and keeps all",
                POLLER + "wakesWhenSnapshotFailsToOpen",
                "DROP-8/woken")
            .edit(
                "snapshot/PostgresSnapshots.java",
                "open.end(Wake.SNAPSHOT_NOT_OPENED, \"it was not opened\");",
                ""),
        Mutant.ofPostgres(
                "an end that wakes for another reason",
                POLLER + "wakesWhenSnapshotIsClosedEarly",
                "DROP-8/reason")
            .edit(
                "snapshot/OpenSnapshot.java",
                "onEnd.accept(how)",
                "onEnd.accept(Wake.TABLE_DELETED)"),
        Mutant.ofPostgres(
                "a poller that sleeps on its timer alone",
                POLLER + "wakesWhenSnapshotIsFullyRead",
                "DROP-7/active")
            .edit("storage/Reclaimer.java", "log.woken(why); wakes.release();", "log.woken(why);"),
        Mutant.ofPostgres(
                "a poller that does not look again at what is held",
                POLLER + "pollsEverySecondWhileExternalReaderBlocks",
                "DROP-8/cadence")
            .edit("storage/Reclaimer.java", "rest = least(rest, heldLook);", ""),
        Mutant.ofPostgres(
                "a poller that does not rest",
                POLLER + "pollsEverySecondWhileExternalReaderBlocks",
                "DROP-8/rests")
            .edit(
                "storage/Reclaimer.java",
                "!wakes.tryAcquire(rest.toMillis(), TimeUnit.MILLISECONDS)",
                "!wakes.tryAcquire(rest.toMillis() / 8, TimeUnit.MILLISECONDS)"),
        Mutant.ofPostgres(
                "a start that does not look for what is held",
                POLLER + "resumesDeferredDropAfterRestart",
                "DROP-7/restart")
            .edit(
                "storage/Reclaimer.java",
                "    try {\n      while (!stopped) {",
                "    try {\n      wakes.acquire();\n      while (!stopped) {"),
        Mutant.ofPostgres(
                "a poller that waits for who holds a table",
                POLLER + "dropsReleasedTableWhileOthersAreBlocked",
                "DROP-7/no-wait")
            .edit(
                "catalog/PendingDrops.java",
                "if (!holders.stream().allMatch(Holder::yields)) {",
                "if (holders == null) {"),
        Mutant.ofPostgres(
                "a poller that waits too briefly for autovacuum to let go",
                VACUUM + "dropsTableDuringAutovacuum",
                "DROP-7/autovacuum")
            .edit("catalog/RelationDrops.java", "yielding == 0 ?", "yielding >= 0 ?"),
        Mutant.ofPostgres(
                "a worker of autovacuum that only a superuser tells from others",
                VACUUM + "dropsTableDuringAutovacuum",
                "DROP-7/autovacuum")
            .edit(
                "catalog/BlockingSession.java",
                "coalesce(a.backend_type, 'autovacuum worker') = 'autovacuum worker'",
                "coalesce(a.backend_type, '') = 'autovacuum worker'"),
        Mutant.ofPostgres(
                "a change that waits too briefly for autovacuum to let go",
                VACUUM + "altersTableDuringAutovacuumWithoutBlockingWriters",
                "DDB-5/autovacuum")
            .edit(
                "storage/TableOperations.java",
                "\"SET LOCAL lock_timeout = \" + Holder.yieldMillis(session)",
                "SHORT_WAIT"),
        Mutant.ofPostgres(
                "a change that holds writers up while it waits for autovacuum",
                VACUUM + "altersTableDuringAutovacuumWithoutBlockingWriters",
                "DDB-5/writers")
            .edit(
                "storage/TableOperations.java",
                "IN SHARE UPDATE EXCLUSIVE MODE",
                "IN SHARE ROW EXCLUSIVE MODE"),
        Mutant.ofPostgres(
                "a poller that ends its pass at the first held table",
                POLLER + "dropsReleasedTableWhileOthersAreBlocked",
                "DROP-7/active")
            .edit(
                "storage/Reclaimer.java",
                "        rest = least(rest, heldLook);",
                "        rest = least(rest, heldLook);\n"
                    + "        deferred.add(new PollerState.Deferred(due.table(),"
                    + " left.holders()));\n"
                    + "        break;"),
        Mutant.ofPostgres(
                "a poller that waits for readers alone",
                POLLER + "reportsEveryHolderOfEveryRelation",
                "DROP-9/holders")
            .edit(
                "catalog/BlockingSession.java",
                "+ \" AND c.relname = ANY (?::text[])\";",
                "+ \" AND l.mode = 'AccessShareLock' AND c.relname = ANY (?::text[])\";"),
        Mutant.ofPostgres(
                "a probe of the base relation only",
                DELETE + "defersImmediatelyForIndexReader",
                "DROP-1/index-reader")
            .edit(
                "storage/TableOperations.java",
                "!Holder.isRead(session, relations)",
                "!Holder.isRead(session, relations.subList(0, 1))"),
        Mutant.ofPostgres(
                "a poller that forgets to be active",
                POLLER + "dropsReleasedTableWhileOthersAreBlocked",
                "DROP-7/active")
            .edit("storage/Reclaimer.java", "        active = true;\n", ""),
        Mutant.ofPostgres(
                "a DELETING table without relations that stays",
                POLLER + "removesDeletingTableWithNothingToDrop",
                "DROP-3/row")
            .edit(
                "catalog/PendingDrops.java",
                "WHERE state = 'DELETING') AS leftovers",
                "WHERE state = 'GONE') AS leftovers"),
        Mutant.ofPostgres(
                "a deferred drop that is due later",
                POLLER + "schedulesDeferredDropImmediately",
                "DROP-10/due")
            .edit(
                "storage/TableOperations.java",
                "Catalog.reclaim(session, id, relations, delayMillis);",
                "Catalog.reclaim(session, id, relations, delayMillis + 60_000);"),
        Mutant.ofPostgres(
                "index relations first",
                WAITS + "letsInFlightWriterReachItsIndex",
                "DROP-2/in-the-request")
            .edit("storage/Relation.java", "all.add(0, items(table));", "all.add(items(table));"),
        Mutant.ofPostgres(
                "40P01 unclassified", WAITS + "defersDropAfterDeadlock", "DROP-2/deadlock")
            .edit(
                "database/SqliteErrors.java",
                "private static final String DEADLOCK = \"40P01\";",
                "private static final String DEADLOCK = \"40P99\";")
            .edit("catalog/RelationDrops.java", "      return Result.FAILED;", "      throw e;"),
        Mutant.ofPostgres(
                "57014 unclassified",
                WAITS + "defersDropAfterStatementTimeout",
                "DROP-2/statement-timeout")
            .edit(
                "database/SqliteErrors.java",
                "DEADLOCK.equals(state(e)) || QUERY_CANCELED.equals(state(e));",
                "DEADLOCK.equals(state(e));")
            .edit("catalog/RelationDrops.java", "      return Result.FAILED;", "      throw e;"),
        Mutant.ofPostgres(
                "55P03 unclassified", WAITS + "defersAfterWaitingForShareLock", "DROP-2/share")
            .edit(
                "database/SqliteErrors.java",
                "return isLockTimeout(e) || DEADLOCK",
                "return DEADLOCK")
            .edit("catalog/RelationDrops.java", "      return Result.FAILED;", "      throw e;"),
        Mutant.ofPostgres(
                "every drop failure counted as deferred",
                WAITS + "retriesFailedDropAtIdleInterval",
                "DROP-2/normal-cadence")
            .edit("catalog/RelationDrops.java", "return Result.FAILED;", "return Result.HELD;"),
        Mutant.ofPostgres(
                "a failed drop that fails the delete",
                WAITS + "retriesFailedDropAtIdleInterval",
                "DROP-2/view")
            .edit("catalog/RelationDrops.java", "      return Result.FAILED;", "      throw e;"),
        Mutant.ofPostgres(
                "a cancelled delete that goes on",
                WAITS + "canceledDeleteIsAllOrNothing",
                "DROP-10/cancelled")
            .edit(
                "catalog/RelationDrops.java",
                "Failures.isConnectionLost(e) || session.isCancelled()",
                "Failures.isConnectionLost(e)"),
        Mutant.ofPostgres(
                "a reclaim that does not look whether there is a table",
                ORPHANS + "findsAndReclaimsOnlyOrphans",
                "DROP-11/kept")
            .edit(
                "catalog/Orphans.java",
                "    if (!takeId(catalog, table)) {",
                "    if (!takeId(catalog, table) && table == null) {"),
        Mutant.ofPostgres(
                "a creation under way that passes for an orphan",
                SEPARATE_ORPHANS + "ignoresTableBeingCreated",
                "DROP-11/creating")
            .edit(
                "catalog/Orphans.java",
                "WHERE id = ANY (?::uuid[])",
                "WHERE id = ANY (?::uuid[]) AND state <> 'CREATING'"),
        Mutant.ofPostgres(
                "an orphan's id that a creation can take meanwhile",
                SEPARATE_ORPHANS + "creationDuringReclaimKeepsDataOrFails",
                "DROP-11/id")
            .edit("catalog/Orphans.java", "return insert.executeUpdate() == 1;", "return true;"),
        Mutant.ofPostgres(
                "a deferred drop that no other server learns of",
                PACKAGE + "OtherServersTest#otherServerCompletesDeferredDrop",
                "DROP-8/told")
            .edit(
                "PostgresInstance.java",
                "if (!told.containsAll(held)) {",
                "if (told.size() > held.size()) {"),
        Mutant.ofPostgres(
                "a server that hears nothing",
                PACKAGE + "OtherServersTest#notifiesOtherServersOfNewJob",
                "COORD-5/told")
            .edit(
                "database/MembershipLock.java",
                "one.getPID() != session",
                "one.getPID() == session"));
  }
}
