package io.stillpoint.engine.mutant;

import io.stillpoint.tck.mutant.Mutant;
import java.util.List;

/** Mutants that make a swap lose data or serve the wrong copy. */
final class SwapMutants {
  private static final String TEST = "io.stillpoint.engine.table.swap.SwapTest#";

  private static final String STALLED = "io.stillpoint.engine.table.swap.StalledServerTest#";
  private static final String ORDER = "io.stillpoint.engine.table.swap.ScanOrderSwapTest#";
  private static final String RECOVERY = "io.stillpoint.engine.table.swap.RecoveryTest#";
  private static final String RESUME = "io.stillpoint.engine.table.swap.SwapResumeTest#";

  private SwapMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.ofEngine(
                "admits writes during the pause",
                TEST + "writerEndsOverlongPause",
                "RT-5/pause-admits")
            .edit(
                "item/write/WriteCommitter.java",
                "if (write.table().definition().isPaused()) {",
                "if (write.table().definition().isPaused() && writes.isEmpty()) {"),
        Mutant.ofEngine(
                "deletes the old copy although the new one may not be durable",
                TEST + "keepsOldCopyUntilNewOneIsKnownToBeDurable",
                "RT-5/durable")
            .edit(
                "table/swap/SwapAdmin.java",
                "context.flush(instance).unconfirmed()",
                "instance.isEmpty()"),
        Mutant.ofEngine(
                "does not replicate the last dirty keys",
                TEST + "preservesWriteJustBeforePause",
                "RT-5/lost")
            .edit("table/swap/Cutover.java", "!pass.drain(", "budget < 0 && !pass.drain("),
        Mutant.ofEngine(
                "cuts over after a writer ended the pause",
                TEST + "writerEndsOverlongPause",
                "RT-5/lost")
            .edit(
                "table/swap/Cutover.java",
                "table.onStep(SwapStep.DRAINED);",
                "table.onStep(SwapStep.DRAINED); source = table.context.locator()"
                    + ".describe(source.instance(), source.stored().id(), defaultDeadline()).get();"),
        Mutant.ofEngine(
                "does not compare values",
                ORDER + "abortsOnMissingExtraOrChangedEntry",
                "RT-5/verified")
            .edit("job/transfer/Comparison.java", "one.value().equals(other.value())", "true"),
        Mutant.ofEngine(
                "scans only the source if the orders differ",
                ORDER + "abortsOnMissingExtraOrChangedEntry",
                "RT-5/verified")
            .edit(
                "job/transfer/Comparison.java", "lookUp(target, source,", "lookUp(source, target,"),
        Mutant.ofEngine(
                "does not copy idempotency tokens",
                TEST + "movesItemsIndexesAndTokensAndBack",
                "RT-5/copies-equal")
            .edit(
                "item/write/WriteContributors.java",
                "spaces.addAll(spaces(table, Treatment.COPY));",
                ""),
        Mutant.ofEngine(
                "ignores entries in an unclaimed space",
                TEST + "rejectsEntriesInUnclaimedSpace",
                "RT-5/unclaimed-space")
            .edit(
                "table/swap/SwapPreconditions.java",
                "!WriteContributors.isClaimed(table, space)",
                "false"),
        Mutant.ofEngine(
                "deletes the old copy without checking its revision",
                STALLED + "doesNotDeleteCopyThatServesAgain",
                "RT-5/stalled")
            .edit(
                "catalog/TableLocator.java",
                "delete(copy.stored().at(),",
                "delete(copy.stored().id(),"),
        Mutant.ofEngine(
                "registers an outdated cutover",
                STALLED + "doesNotRegisterOutdatedCutover",
                "RT-5/stalled")
            .edit(
                "table/swap/Cutover.java",
                "table.registration",
                "table.context.registration(table.record, table.member).get()"),
        Mutant.ofEngine(
                "acts on an outdated swap record",
                STALLED + "doesNotStartCaptureForEndedSwap",
                "RT-5/stalled")
            .edit(
                "table/swap/SwappedTable.java", "context.records().requireUnchanged(record);", ""),
        Mutant.ofEngine(
                "exports the registered copy instead of the serving copy",
                TEST + "exportReadsServingCopy",
                "RT-5/export")
            .edit("snapshot/SnapshotSource.java", "swap == null || swap.serves()", "true")
            .edit(
                "snapshot/SnapshotSource.java",
                "String instance = copy.instance();",
                "String instance = row.instance();"),
        Mutant.ofEngine(
                "treats a new target as complete",
                TEST + "rejectsRecoveryFromIncompleteCopy",
                "RT-5/incomplete-recovered")
            .edit("table/recovery/TableCopies.java", ".filter(LocatedTable::isComplete)", ""),
        Mutant.ofEngine(
                "promotes a restored incomplete copy",
                RECOVERY + "doesNotPromoteTargetRestoredAtCommitPoint",
                "RT-5/fails-closed")
            .edit("catalog/LocatedTable.java", "requireSwap().cutoverNumber() == cutover", "true")
            .edit("catalog/LocatedTable.java", "cutoverNumber() >= cutover", "true"),
        Mutant.ofEngine(
                "keeps routes forever",
                RECOVERY + "idleServerDoesNotUseSourceRestoredAfterFinish",
                "RT-5/split-brain")
            .edit(
                "catalog/TableDirectory.java",
                "new Route(located.toHandle(), expiry)",
                "new Route(located.toHandle(), clock.after(Duration.ofDays(1)))")
            .edit("catalog/TableDirectory.java", "new Route(route.handle(), expiry)", "route"),
        Mutant.ofEngine(
                "serves a copy below the registered cutover number",
                RECOVERY + "failsClosedOnCopyFromBeforeRoundTrip",
                "RT-5/fails-closed")
            .edit("catalog/TableLocator.java", "copy.cutoverNumber() >= cutoverNumber", "true"),
        Mutant.ofEngine(
                "ignores the watermarks",
                RECOVERY + "startsAgainIfTargetFallsBehindCheckpoint",
                "RT-5/copies-equal")
            .edit(
                "table/swap/SwappedTable.java",
                "progress.watermark = next;",
                "progress.watermark = 1;"),
        Mutant.ofEngine(
                "discards writes without consent",
                RECOVERY + "fallsBackToOldCopyOnlyWithConsent",
                "RT-5/last-copy")
            .edit("table/recovery/TableRemedies.java", "!table.isLossless(copy)", "copy == null"),
        Mutant.ofEngine(
                "resumes as if the target were empty",
                RESUME + "removesIndexEntriesOfItemsChangedBeforeResume",
                "RT-5/resumes")
            .edit("table/swap/TableMover.java", "overwrites = resumed;", "overwrites = false;"),
        Mutant.ofEngine(
                "checkpoints a copy beyond a failed write",
                "io.stillpoint.engine.job.transfer.PipelineTest#reportsNoPositionBehindAFailedWrite",
                "RT-5/checkpoint")
            .edit(
                "job/transfer/Pipeline.java",
                "if (!pending.predecessor().await()) {",
                "if (false) {"));
  }
}
