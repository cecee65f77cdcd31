package io.stillpoint.tck.mutant;

import java.util.List;

/** Mutants of the PostgreSQL layout with a separate catalog database. */
final class PostgresSeparateMutants {
  private static final String LAYOUT = "io.stillpoint.postgres.catalog.SeparateLayoutTest#";
  private static final String DELETE = "io.stillpoint.postgres.snapshot.SeparateOpenAndDeleteTest#";

  private PostgresSeparateMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.ofPostgres(
                "snapshot trusts a definition lock that it has lost",
                "io.stillpoint.postgres.snapshot.SeparateOpenAndDeleteTest#rereadsDefinitionAfterLosingItsLock",
                "HA-1/lost-lock")
            .edit("catalog/DefinitionLock.java", "connection.session().requireLocksHeld();", ""),
        Mutant.ofPostgres(
                "definition lock omits FOR SHARE",
                DELETE + "handlesDeleteAfterDefinitionIsRead",
                "PG-2/barrier")
            .edit("catalog/DefinitionLock.java", "                + \"' FOR SHARE\"", "+ \"'\""),
        Mutant.ofPostgres(
                "definition lock is released before the snapshot is taken",
                DELETE + "handlesDeleteAfterDefinitionIsRead",
                "PG-2/barrier")
            .edit(
                "catalog/DefinitionLock.java",
                "afterDefinitionRead.run(); PinnedTable pinned = row == null",
                "close(); afterDefinitionRead.run(); PinnedTable pinned = row == null"),
        Mutant.ofPostgres(
                "definition lock is released before the relations are locked",
                DELETE + "blocksDeleteUntilRelationsAreLocked",
                "PG-2/probed")
            .edit(
                "snapshot/PostgresSnapshots.java",
                "listener.beforeRelationLocks();",
                "definitionLock.close(); listener.beforeRelationLocks();"),
        Mutant.ofPostgres(
                "catalog row is removed before the data",
                LAYOUT + "completesDeleteAfterDataOutage",
                "DROP-3/row-last")
            .edit(
                "catalog/SeparateLayout.java",
                "try { if (data.write(",
                "try { catalog.write(session -> CatalogSteps.endDeletion(session, deleting), deadline); if (data.write("),
        Mutant.ofPostgres(
                "failed data step of a delete is not retried",
                LAYOUT + "completesDeleteAfterDataOutage",
                "DROP-3/no-orphan")
            .edit(
                "catalog/SeparateLayout.java",
                "DataSteps.resumeDelete(session, table, beforeDrop)",
                "PendingDrops.drop(session, id)"),
        Mutant.ofPostgres(
                "delayed deletion drops a recreated table",
                LAYOUT + "delayedDeletionSparesRecreatedTable",
                "DROP-3/spared")
            .edit("catalog/DataSteps.java", "fence.revision() > deleting.revision()", "false"),
        Mutant.ofPostgres(
                "catalog row is removed without a revision check",
                LAYOUT + "delayedDeletionSparesRecreatedTable",
                "DROP-3/spared")
            .edit(
                "catalog/SeparateLayout.java",
                "session -> CatalogSteps.endDeletion(session, table)",
                "session -> { Catalog.removeRow(session, id); return null; }"),
        Mutant.ofPostgres(
                "readers ignore a pending definition",
                LAYOUT + "pendingChangeTakesEffectWithFence",
                "DDB-5/pending")
            .edit(
                "catalog/PendingDefinition.java",
                "return row.state() == TableState.LIVE && row.revision() < revision;",
                "return false;"),
        Mutant.ofPostgres(
                "failed change is not rolled back",
                LAYOUT + "rollsBackChangeDuringDataOutage",
                "DDB-5/rolled-back")
            .edit(
                "catalog/DefinitionChanges.java",
                "PendingDefinition.remove(session, id); if (outcome",
                "if (outcome"),
        Mutant.ofPostgres(
                "any caller rolls back a pending change",
                LAYOUT + "keepsPendingChangeWithDelayedCommit",
                "DDB-5/late")
            .edit(
                "catalog/DefinitionChanges.java",
                "pending.transactionId().equals(ownTransactionId.getAndSet(null))",
                "true"),
        Mutant.ofPostgres(
                "original caller rolls back a resumed change",
                LAYOUT + "doesNotRollBackChangeResumedElsewhere",
                "DDB-5/unknown")
            .edit(
                "catalog/DefinitionChanges.java",
                "pending.transactionId().equals(ownTransactionId.getAndSet(null))",
                "ownTransactionId.getAndSet(null) != null"),
        Mutant.ofPostgres(
                "resumed change is not marked",
                LAYOUT + "marksChangeAsResumedEvenOnFailure",
                "DDB-5/reported")
            .edit(
                "catalog/DefinitionChanges.java",
                "catalog.write(own -> PendingDefinition.touch(own, id), deadline);",
                ""),
        Mutant.ofPostgres(
                "deletion misses concurrently created relations",
                LAYOUT + "dropsRelationsCreatedDuringDeletion",
                "DROP-3/no-orphan")
            .edit("catalog/DataSteps.java", "{ fence = lockFence(session, deleting.id());", "{"),
        Mutant.ofPostgres(
                "creation is reported as not applied after its data step",
                LAYOUT + "creationIsUnknownAndRetryableAfterCatalogOutage",
                "DDB-1/unknown")
            .edit(
                "catalog/SeparateLayout.java",
                "      throw unknown(created, e);",
                "      throw e;"),
        Mutant.ofPostgres(
                "resumed creation is not marked",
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
