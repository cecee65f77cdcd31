package io.stillpoint.engine.mutant;

import io.stillpoint.tck.mutant.Mutant;
import java.util.List;

/**
 * Mutants that mishandle another server's silence, its table intents or a move of the metadata
 * store, or delete a table without revalidating.
 */
final class SharedHomeMutants {
  private static final String SHARED = "io.stillpoint.engine.table.lifecycle.SharedHomeTest#";
  private static final String DELETION = "io.stillpoint.engine.table.lifecycle.TableDeletionTest#";

  private static final String MOVE = "io.stillpoint.engine.table.swap.HomeMoveTest#";

  private SharedHomeMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.ofEngine(
                "gives PostgreSQL's sessions no lease",
                "io.stillpoint.engine.silence.SilentServerTest#survivorOverwritesUncommittedPut",
                "HA-1/progress")
            .edit(
                "postgres/database/SessionLease.java",
                "\"SET idle_in_transaction_session_timeout = \" + duration.toMillis(),",
                "")
            .edit(
                "postgres/database/StalledSessions.java",
                "!recentlyWorking.containsKey(session.pid())",
                "false"),
        Mutant.ofEngine(
                "lets a slow server recreate a deleted table",
                SHARED + "slowServerDoesNotRecreateDeletedTable",
                "RT-11/stays-deleted")
            .edit(
                "table/lifecycle/TableCreation.java",
                "if (wasDeleted(intent, deadline)) {",
                "if (deadline.hasPassed()) {"),
        Mutant.ofEngine(
                "lets a slow server register a table that was altered and then deleted",
                SHARED + "slowServerDoesNotReregisterDeletedTable",
                "RT-11/stays-deleted")
            .edit(
                "table/lifecycle/TableCreation.java",
                "if (wasDeleted(intent, deadline)) {",
                "if (stored.revision() == 1 && wasDeleted(intent, deadline)) {"),
        Mutant.ofEngine(
                "deletes a table without checking its revision",
                DELETION + "keepsTableProtectedDuringDeletion",
                "RT-11/protected")
            .edit(
                "table/lifecycle/TableDeletion.java",
                ".delete(new TableRevision(intent.table(), revision), attempt.deadline())",
                ".delete(intent.table(), deadline)"),
        Mutant.ofEngine(
                "resumes a deletion without revalidating it",
                DELETION + "resumedDeletionKeepsTableInSwap",
                "RT-11/kept")
            .edit(
                "table/lifecycle/TableDeletion.java",
                " && mustKeepTable(intent, deadline)",
                " && deadline.hasPassed()"),
        Mutant.ofEngine(
                "lets calls reach the old store during a move",
                MOVE + "keepsTableThatIsCreatedDuringMove",
                "COORD-11/lost")
            .edit(
                "deployment/HomeMover.java",
                "homeLocator.exclusively(TIMEOUT, () -> move(target));",
                "move(target);")
            .edit("deployment/HomeMover.java", "homeLocator.doubt();", ""),
        Mutant.ofEngine(
                "keeps using the old store after a reconnection",
                MOVE + "serverThatWasCutOffFollowsMove",
                "COORD-11/home")
            .edit("deployment/HomeLocator.java", "doubt();", "")
            .edit("deployment/HomeLocator.java", "lookForMarkerAfterPause();", "")
            .edit("deployment/InstanceVerifier.java", "homeLocator.doubt()", "{}"),
        Mutant.ofEngine(
                "commits a move although another server uses the store",
                MOVE + "serverThatStartsAbortsMove",
                "COORD-11/refused")
            .edit("deployment/HomeLocator.java", "marker.delete(store, deadline);", ""),
        Mutant.ofEngine(
                "returns to a target that was given up",
                "io.stillpoint.engine.table.swap.DeploymentIdTest#resumesOnSourceAfterLossOfTargetAndIgnoresItsReturn",
                "OPS-25/home")
            .edit("deployment/HomeLocator.java", "StoreIdentity::afterMove", "same -> same"));
  }
}
