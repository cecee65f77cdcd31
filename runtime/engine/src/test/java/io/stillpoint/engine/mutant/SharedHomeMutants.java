package io.stillpoint.engine.mutant;

import io.stillpoint.tck.mutant.Mutant;
import java.util.List;

/**
 * Servers that meddle with what another server of their home instance does, or delete what changed
 * meanwhile.
 */
final class SharedHomeMutants {
  private static final String SHARED = "io.stillpoint.engine.lifecycle.SharedHomeTest#";
  private static final String DELETION = "io.stillpoint.engine.lifecycle.TableDeletionTest#";

  private SharedHomeMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.ofEngine(
                "what another server works on is settled at once",
                SHARED + "doesNotTakeOverRecentIntent",
                "RT-11/left-to-its-server")
            .edit(
                "lifecycle/IntentTakeoverPolicy.java",
                " || !home.isShared()",
                " || home.isShared()"),
        Mutant.ofEngine(
                "a deleted table is made again by a slow server",
                SHARED + "slowServerDoesNotRecreateDeletedTable",
                "RT-11/not-back")
            .edit(
                "lifecycle/TableCreation.java",
                "if (isBack(intent, deadline)) {",
                "if (deadline.hasPassed()) {"),
        Mutant.ofEngine(
                "a deleted table that was changed before is listed again by a slow server",
                SHARED + "slowServerDoesNotReregisterDeletedTable",
                "RT-11/not-back")
            .edit(
                "lifecycle/TableCreation.java",
                "if (isBack(intent, deadline)) {",
                "if (stored.revision() == 1 && isBack(intent, deadline)) {"),
        Mutant.ofEngine(
                "only the server that deletes a table says so",
                SHARED + "allServersSeeCreationAndDeletion",
                "RT-11/deleting-everywhere")
            .edit(
                "lifecycle/TableDeletion.java",
                "return registry.isShared()",
                "return deadline.hasPassed()"),
        Mutant.ofEngine(
                "a table is deleted whatever it has become since the look at it",
                DELETION + "keepsTableProtectedDuringDeletion",
                "RT-11/protected")
            .edit(
                "lifecycle/TableDeletion.java",
                ".delete(new TableRevision(intent.table(), revision), deadline)",
                ".delete(intent.table(), deadline)"),
        Mutant.ofEngine(
                "a deletion that was cut off is gone on with without a look",
                DELETION + "resumedDeletionKeepsTableInSwap",
                "RT-11/kept")
            .edit(
                "lifecycle/TableDeletion.java",
                " && isKept(intent, deadline)",
                " && deadline.hasPassed()"));
  }
}
