package io.stillpoint.engine.mutant;

import io.stillpoint.tck.mutant.Mutant;
import java.util.List;

/** Mutants that make a swap lose data, separate related tables or serve the wrong copy. */
final class SwapMutants {
  private static final String TEST = "io.stillpoint.engine.swap.SwapTest#";

  private static final String GROUP = "io.stillpoint.engine.swap.GroupSwapTest#";

  private static final String STALLED = "io.stillpoint.engine.swap.StalledServerTest#";

  private SwapMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.ofEngine(
                "admits writes during the pause",
                TEST + "writerEndsOverlongPause",
                "RT-5/pause-admits")
            .edit(
                "write/WriteCommitter.java",
                "if (write.table().definition().isPaused()) {",
                "if (write.table().definition().isPaused() && writes.isEmpty()) {"),
        Mutant.ofEngine(
                "does not replicate the last dirty keys",
                TEST + "preservesWriteJustBeforePause",
                "RT-5/lost")
            .edit(
                "swap/Cutover.java",
                "if (!pass.drain(paused, target, Deadline.after(DRAIN_BUDGET))) {",
                "if (paused == null) {"),
        Mutant.ofEngine(
                "cuts over after a writer ended the pause",
                TEST + "writerEndsOverlongPause",
                "RT-5/lost")
            .edit(
                "swap/Cutover.java",
                "movedSource = alter(paused, moved);",
                "movedSource = alter(context.locator().describe(record.source(), record.table(),"
                    + " defaultDeadline()).get(), moved);"),
        Mutant.ofEngine(
                "does not compare checksums", TEST + "abortsOnChecksumMismatch", "RT-5/checksum")
            .edit(
                "swap/Verification.java",
                "if (!sum.getValue().matches(other)) {",
                "if (other == null) {"),
        Mutant.ofEngine(
                "does not copy idempotency tokens",
                TEST + "movesItemsIndexesAndTokensAndBack",
                "RT-5/copies-equal")
            .edit(
                "write/WriteContributors.java",
                "new ArrayList<>(verbatimSpaces(table))",
                "new ArrayList<>()"),
        Mutant.ofEngine(
                "ignores entries in an unclaimed space",
                TEST + "abortsOnEntriesInUnclaimedSpace",
                "RT-5/unclaimed-space")
            .edit("swap/Verification.java", "&& hasEntries(space)", "&& space < 0"),
        Mutant.ofEngine(
                "allows related tables to be separated",
                GROUP + "movesRelatedTablesOnlyTogether",
                "RT-5/colocated")
            .edit(
                "swap/ColocationPolicy.java",
                "&& !after.get(table.table()).equals(record.finalInstance())",
                "&& after.get(table.table()) == null"),
        Mutant.ofEngine(
                "cuts over before related tables are ready",
                GROUP + "delaysCutoverUntilRelatedTablesAreReady",
                "RT-5/cutover-barrier")
            .edit(
                "swap/ColocationPolicy.java",
                "&& swap.readyRound() < record.readyRound()",
                "&& swap.table() == null"),
        Mutant.ofEngine(
                "does not move a related table back after a late abort",
                GROUP + "keepsTablesTogetherOnAbortBetweenCutovers",
                "RT-5/colocated")
            .edit(
                "swap/CutoverFinalizer.java",
                "record.state() == State.ABORTING &&",
                "record.state() == null &&"),
        Mutant.ofEngine(
                "deletes the old copy without checking its revision",
                STALLED + "doesNotDeleteCopyThatServesAgain",
                "RT-5/stalled")
            .edit(
                "swap/TargetProvisioner.java",
                "delete(table.stored().at(),",
                "delete(table.stored().id(),"),
        Mutant.ofEngine(
                "registers an outdated cutover",
                STALLED + "doesNotRegisterOutdatedCutover",
                "RT-5/stalled")
            .edit(
                "swap/CutoverFinalizer.java",
                "if (!new TargetProvisioner(context).isUnchanged(source)) {",
                "if (source.swap() == null) {"),
        Mutant.ofEngine(
                "acts on an outdated swap record",
                STALLED + "doesNotStartCaptureForEndedSwap",
                "RT-5/stalled")
            .edit(
                "swap/SwapJobHandler.java",
                "context.records().requireUnchanged(record, defaultDeadline());",
                ""),
        Mutant.ofEngine(
                "treats a deleted table as lost",
                TEST + "dropsOldCopyOfDeletedTableWhenInstanceReturns",
                "RT-5/deleted")
            .edit(
                "swap/SwapCleanup.java",
                "if (registered.isPresent()) {",
                "if (record.revision() > 0) {"),
        Mutant.ofEngine(
                "ignores the serving target when the source is lost",
                TEST + "completesWhenSourceIsLostAfterCutover",
                "RT-5/lost-source")
            .edit("swap/SwapCleanup.java", "filter(this::serves)", "filter(copy -> false)"),
        Mutant.ofEngine(
                "treats a new target as a complete old copy",
                TEST + "reloadsRecreatedTargetAfterCrash",
                "RT-5/incomplete")
            .edit(
                "swap/TargetProvisioner.java",
                "Role.COPY, INITIAL_GENERATION, source",
                "Role.COPY, source.swap().generation(), source"),
        Mutant.ofEngine(
                "exports the registered copy instead of the serving copy",
                TEST + "exportReadsServingCopy",
                "RT-5/export")
            .edit(
                "admin/impl/SnapshotAdmin.java",
                "return swap == null || swap.serves();",
                "return swap == null || swap.id() != null;")
            .edit(
                "admin/impl/SnapshotAdmin.java",
                "placed.map(LocatedTable::instance).orElse(row.instance())",
                "row.instance()"),
        Mutant.ofEngine(
                "recovers from an incomplete copy",
                TEST + "rejectsRecoveryFromIncompleteCopy",
                "RT-5/incomplete-recovered")
            .edit(
                "swap/SwapRecovery.java",
                "if (!swap.serves() && !TargetProvisioner",
                "if (swap.serves() && !TargetProvisioner"),
        Mutant.ofEngine(
                "promotes a restored incomplete copy",
                TEST + "doesNotServeRestoredIncompleteCopy",
                "RT-5/incomplete-served")
            .edit(
                "catalog/TableLocator.java",
                "sourceSwap.generation() == targetSwap.generation()",
                "sourceSwap.generation() >= targetSwap.generation()"),
        Mutant.ofEngine(
                "does not record transaction affinity",
                GROUP + "movesRelatedTablesOnlyTogether",
                "RT-5/colocated")
            .edit(
                "write/TransactionWriter.java",
                "if (tables.size() > 1) {",
                "if (tables.size() > 100) {"));
  }
}
