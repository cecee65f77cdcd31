package io.stillpoint.tck.mutant;

import java.util.List;

/** Broken ways of keeping PostgreSQL's catalog in a database of its own. */
final class PostgresSeparateMutants {
  private static final String LAYOUT = "io.stillpoint.postgres.catalog.SeparateLayoutTest#";
  private static final String DELETE = "io.stillpoint.postgres.snapshot.SeparateOpenAndDeleteTest#";

  private PostgresSeparateMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.ofPostgres(
                "no FOR SHARE", DELETE + "handlesDeleteAfterDefinitionIsRead", "PG-2/barrier")
            .edit("catalog/DefinitionLock.java", "                + \"' FOR SHARE\"", "+ \"'\""),
        Mutant.ofPostgres(
                "a barrier that is released early",
                DELETE + "handlesDeleteAfterDefinitionIsRead",
                "PG-2/barrier")
            .edit(
                "catalog/DefinitionLock.java",
                "    definitionRead.run();\n    return row == null",
                "    close();\n    definitionRead.run();\n    return row == null"),
        Mutant.ofPostgres(
                "a barrier that ends with the instant, before the relations are locked",
                DELETE + "blocksDeleteUntilRelationsAreLocked",
                "PG-2/probed")
            .edit(
                "snapshot/PostgresSnapshots.java",
                "    steps.instantFixed();",
                "    barrier.close();\n    steps.instantFixed();"),
        Mutant.ofPostgres(
                "a row that is locked before there is a connection for the data",
                DELETE + "holdsNoLockWhileWaitingForConnection",
                "SNAP-8/no-lock")
            .edit(
                "catalog/DefinitionLock.java",
                "Deadline deadline) {",
                "Deadline deadline) throws SQLException {")
            .edit(
                "catalog/DefinitionLock.java",
                "    return new Barrier(account, name, databases.catalog().hold(deadline));",
                "    Barrier early = new Barrier(account, name,"
                    + " databases.catalog().hold(deadline));\n"
                    + "    early.lockAndRead();\n"
                    + "    return early;"),
        Mutant.ofPostgres(
                "a barrier that stays while items are read",
                "PostgresSeparateSnapshotTest$PausedOpens#staysConsistentWhenPausedBeforeItems",
                "CONF-2/resumed-by")
            .edit(
                "snapshot/PostgresSnapshots.java",
                "    barrier.close();\n    steps.beforeItems();",
                "    steps.beforeItems();"),
        Mutant.ofPostgres(
                "a row that goes before its data",
                LAYOUT + "completesDeleteAfterDataOutage",
                "DROP-3/row-last")
            .edit(
                "catalog/SeparateLayout.java",
                "    try {\n      if (data.change(\n",
                "    try {\n"
                    + "      catalog.change(session -> CatalogRows.endDeletion(session, deleting),"
                    + " deadline);\n"
                    + "      if (data.change(\n"),
        Mutant.ofPostgres(
                "a failed data commit that nobody repeats",
                LAYOUT + "completesDeleteAfterDataOutage",
                "DROP-3/no-orphan")
            .edit(
                "catalog/SeparateLayout.java",
                "deleting ? DataRows.goOn(session, table, probed) : Leftovers.drop(session, id)",
                "Leftovers.drop(session, id)"),
        Mutant.ofPostgres(
                "a row that stays when its data is gone",
                LAYOUT + "resumesInterruptedDeleteAfterRestart",
                "DROP-3/restart")
            .edit("catalog/SeparateLayout.java", "if (deleting && left.isAll()) {", "if (false) {"),
        Mutant.ofPostgres(
                "a deletion that takes the next table of its id along",
                LAYOUT + "delayedDeletionSparesRecreatedTable",
                "DROP-3/spared")
            .edit("catalog/DataSteps.java", "fence.revision() > deleting.revision()", "false"),
        Mutant.ofPostgres(
                "a row that is removed whatever it says by now",
                LAYOUT + "delayedDeletionSparesRecreatedTable",
                "DROP-3/spared")
            .edit(
                "catalog/SeparateLayout.java",
                "session -> CatalogRows.endDeletion(session, table)",
                "session -> { Catalog.removeRow(session, id); return null; }"),
        Mutant.ofPostgres(
                "a pending change that nobody sees",
                LAYOUT + "pendingChangeTakesEffectWithFence",
                "DDB-5/pending")
            .edit(
                "catalog/PendingDefinition.java",
                "return row.state() == TableState.LIVE && row.revision() < revision;",
                "return false;"),
        Mutant.ofPostgres(
                "a pending change that nobody ends",
                LAYOUT + "pollerCompletesPendingChange",
                "DDB-5/ended")
            .edit(
                "catalog/SeparateLayout.java",
                "catalog.read(Pending::tables, deadline).forEach(table -> due.put(table, 0L));",
                ""),
        Mutant.ofPostgres(
                "a change that is not taken back",
                LAYOUT + "rollsBackChangeDuringDataOutage",
                "DDB-5/taken-back")
            .edit(
                "catalog/DefinitionChanges.java",
                "    Pending.remove(session, id);\n    if (written",
                "    if (written"),
        Mutant.ofPostgres(
                "a change that is taken back by whoever finds it",
                LAYOUT + "keepsPendingChangeWithDelayedCommit",
                "DDB-5/late")
            .edit(
                "catalog/DefinitionChanges.java",
                "pending.writer().equals(untried.getAndSet(null))",
                "true"),
        Mutant.ofPostgres(
                "a change that its owner takes back though others went on with it",
                LAYOUT + "doesNotRollBackChangeResumedElsewhere",
                "DDB-5/unknown")
            .edit(
                "catalog/DefinitionChanges.java",
                "pending.writer().equals(untried.getAndSet(null))",
                "untried.getAndSet(null) != null"),
        Mutant.ofPostgres(
                "a change that others go on with and do not say so",
                LAYOUT + "marksChangeAsResumedEvenOnFailure",
                "DDB-5/told")
            .edit(
                "catalog/DefinitionChanges.java",
                "catalog.change(own -> Pending.rewrite(own, id), deadline);",
                ""),
        Mutant.ofPostgres(
                "a deletion that has not seen the relations that came late",
                LAYOUT + "dropsRelationsCreatedDuringDeletion",
                "DROP-3/no-orphan")
            .edit("catalog/DataSteps.java", "{ fence = locked(session, deleting.id());", "{"),
        Mutant.ofPostgres(
                "a creation that is called undone though the data has it",
                LAYOUT + "creationIsUnknownAndRetryableAfterCatalogOutage",
                "DDB-1/unknown")
            .edit(
                "catalog/SeparateLayout.java",
                "      throw unknown(created, e);",
                "      throw e;"),
        Mutant.ofPostgres(
                "a creation that gives up and leaves its row",
                LAYOUT + "abortsCreationDuringDataOutage",
                "DDB-1/given-up")
            .edit("catalog/SeparateLayout.java", "      giveUp(creation, e);\n", ""),
        Mutant.ofPostgres(
                "a creation that is forgotten though others went on with it",
                LAYOUT + "keepsRowWhenAbortingCreationResumedElsewhere",
                "DROP-3/row-last")
            .edit(
                "catalog/CatalogSteps.java",
                "UPDATE tables SET state = state WHERE id = ? AND state = ?\"\n"
                    + "                + \" RETURNING id, account, name, revision, 'LIVE', spaces,"
                    + " document",
                "SELECT id, account, name, revision, 'LIVE', spaces, document FROM tables\"\n"
                    + "                + \" WHERE id = ? AND state = ?"));
  }
}
