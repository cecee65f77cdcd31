package io.stillpoint.engine.mutant;

import io.stillpoint.tck.mutant.Mutant;
import java.util.List;

/** Mutants that make a swap lose data, separate joined tables or serve the wrong copy. */
final class SwapMutants {
  private static final String TEST = "io.stillpoint.engine.swap.SwapTest#";

  private static final String GROUP = "io.stillpoint.engine.swap.GroupSwapTest#";

  private static final String WOKEN = "io.stillpoint.engine.swap.StalledServerTest#";

  private SwapMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.ofEngine(
                "the pause admits writes", TEST + "writerEndsOverlongPause", "RT-5/pause-admits")
            .edit(
                "write/BatchWriter.java",
                "if (write.table().definition().isPaused()) {",
                "if (write.table().definition().isPaused() && writes.isEmpty()) {"),
        Mutant.ofEngine(
                "the last dirty keys are not carried over",
                TEST + "preservesWriteJustBeforePause",
                "RT-5/lost")
            .edit(
                "swap/Switch.java",
                "if (!round.finish(paused, copy, Deadline.after(CARRYING))) {",
                "if (paused == null) {"),
        Mutant.ofEngine(
                "a switch after its pause was ended", TEST + "writerEndsOverlongPause", "RT-5/lost")
            .edit(
                "swap/Switch.java",
                "left = alter(paused, moved);",
                "left = alter(swapping.sides().describe(row.from(), row.table(),"
                    + " Swapping.soon()).get(), moved);"),
        Mutant.ofEngine("sums are not compared", TEST + "abortsOnChecksumMismatch", "RT-5/checksum")
            .edit(
                "swap/Verification.java",
                "if (!sum.getValue().isEqual(other)) {",
                "if (other == null) {"),
        Mutant.ofEngine(
                "tokens stay behind", TEST + "movesItemsIndexesAndTokensAndBack", "RT-5/alike")
            .edit("swap/Loading.java", "spaces.add(Spaces.TOKENS);", ""),
        Mutant.ofEngine(
                "tables that transactions join are parted",
                GROUP + "movesRelatedTablesOnlyTogether",
                "RT-5/parted")
            .edit(
                "swap/Parting.java",
                "&& !after.get(table.table()).equals(row.end())",
                "&& after.get(table.table()) == null"),
        Mutant.ofEngine(
                "a table changes sides before those that go with it are ready",
                GROUP + "delaysCutoverUntilRelatedTablesAreReady",
                "RT-5/alone")
            .edit("swap/Parting.java", "&& swap.ready() < row.ready()", "&& swap.table() == null"),
        Mutant.ofEngine(
                "an abort that comes too late for one table parts it from the other",
                GROUP + "keepsTablesTogetherOnAbortBetweenCutovers",
                "RT-5/parted")
            .edit("swap/Moved.java", "row.wish() == Wish.ABORT &&", "row.wish() == null &&"),
        Mutant.ofEngine(
                "a late deletion of the side that was left",
                WOKEN + "doesNotDeleteCopyThatServesAgain",
                "RT-5/woken")
            .edit(
                "swap/CopySide.java",
                "delete(side.stored().at(), Swapping",
                "delete(side.stored().id(), Swapping"),
        Mutant.ofEngine(
                "a late word that the table has changed sides",
                WOKEN + "doesNotRegisterOutdatedCutover",
                "RT-5/woken")
            .edit(
                "swap/Moved.java",
                "if (!new CopySide(swapping).isThere(left)) {",
                "if (left.swap() == null) {"),
        Mutant.ofEngine(
                "a late step for a swap that has ended",
                WOKEN + "doesNotStartCaptureForEndedSwap",
                "RT-5/woken")
            .edit("swap/SwapWork.java", "    swapping.rows().requireUnchanged(row, soon());\n", ""),
        Mutant.ofEngine(
                "a deletion is taken for a loss",
                TEST + "dropsOldCopyOfDeletedTableWhenInstanceReturns",
                "RT-5/deleted")
            .edit(
                "swap/SwapEnd.java", "if (registered.isPresent()) {", "if (row.revision() > 0) {"),
        Mutant.ofEngine(
                "a source that is lost after the switch is taken for the table",
                TEST + "completesWhenSourceIsLostAfterCutover",
                "RT-5/lost-source")
            .edit("swap/SwapEnd.java", "filter(this::serves)", "filter(side -> false)"),
        Mutant.ofEngine(
                "a copy that was just made is taken for the side that was left",
                TEST + "reloadsRecreatedTargetAfterCrash",
                "RT-5/part")
            .edit(
                "swap/CopySide.java",
                "Role.COPY, UNFILLED, from",
                "Role.COPY, from.swap().generation(), from"),
        Mutant.ofEngine(
                "an export from where the registry says that the table is",
                TEST + "exportReadsServingCopy",
                "RT-5/export")
            .edit(
                "admin/impl/SnapshotAdmin.java",
                "return swap == null || swap.serves();",
                "return swap == null || swap.id() != null;")
            .edit(
                "admin/impl/SnapshotAdmin.java",
                "placed.map(PlacedTable::instance).orElse(row.instance())",
                "row.instance()"),
        Mutant.ofEngine(
                "a part of a table is recovered",
                TEST + "rejectsRecoveryFromIncompleteCopy",
                "RT-5/part-recovered")
            .edit(
                "swap/Recovery.java",
                "if (!swap.serves() && !CopySide",
                "if (swap.serves() && !CopySide"),
        Mutant.ofEngine(
                "a part of a table that a restore brings back is served",
                TEST + "doesNotServeRestoredIncompleteCopy",
                "RT-5/part-served")
            .edit(
                "table/Sides.java",
                "there.generation() == here.generation()",
                "there.generation() >= here.generation()"),
        Mutant.ofEngine(
                "it is not written down that a transaction joins tables",
                GROUP + "movesRelatedTablesOnlyTogether",
                "RT-5/parted")
            .edit(
                "transaction/TransactWriteItemsOperation.java",
                "if (tables.size() > 1) {",
                "if (tables.size() > 100) {"));
  }
}
