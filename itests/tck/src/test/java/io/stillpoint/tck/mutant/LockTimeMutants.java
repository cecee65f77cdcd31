package io.stillpoint.tck.mutant;

import java.util.List;

/** Transactions of the server's own that hold the write lock too long. */
final class LockTimeMutants {
  private static final String WRITER = "io.stillpoint.sqlite.database.WriterTest#";
  private static final String SIZES = "io.stillpoint.sqlite.storage.AdaptiveBatchSizeTest#";

  private LockTimeMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.of(
                "a group that does not look at its time",
                WRITER + "a_group_takes_no_more_once_20_ms_have_passed",
                "LITE-6/group-time")
            .edit(
                "database/Writer.java",
                " || nanoTime.getAsLong() - began > GROUP_NANOS",
                " || nanoTime.getAsLong() < began"),
        Mutant.of(
                "a group as long as a call may wait",
                WRITER + "a_group_takes_no_more_once_20_ms_have_passed",
                "LITE-6/group-time")
            .edit("database/Writer.java", "Duration.ofMillis(20)", "Duration.ofMillis(200)"),
        Mutant.of(
                "a group without a limit in bytes",
                WRITER + "a_group_takes_no_more_once_it_has_8_MB",
                "LITE-6/group-bytes")
            .edit("database/Writer.java", " || bytes >= GROUP_BYTES", ""),
        Mutant.of(
                "a long transaction that nobody hears of",
                WRITER + "a_transaction_over_50_ms_is_told_and_no_other",
                "LITE-6/long-ones-told")
            .edit(
                "database/Writer.java",
                "if (ended - began > LONG_NANOS) {",
                "if (ended < began) {"),
        Mutant.of(
                "a bulk load in one transaction",
                "SqliteLogTest#writesBulkLoadInChunks",
                "LITE-6/load-in-pieces")
            .edit("storage/SqliteStorage.java", " && together < LOAD_BYTES", "")
            .edit(
                "storage/SqliteStorage.java",
                "together >= LOAD_BYTES || pieces.size() == LOAD_PIECES || ",
                ""),
        Mutant.of(
                "pieces of a megabyte that are of sixteen",
                "SqliteLogTest#writesBulkLoadInChunks",
                "LITE-6/load-in-pieces")
            .edit("storage/SqliteStorage.java", "LOAD_BYTES = 1L << 20", "LOAD_BYTES = 16L << 20"),
        Mutant.of(
                "a table that is cleared in one transaction",
                "SqliteLogTest#deletesTableInSmallBatches",
                "LITE-6/cleared-in-pieces")
            .edit(
                "storage/Reclaimer.java",
                "delete.setInt(1, piece.rows());",
                "delete.setInt(1, Integer.MAX_VALUE);"),
        Mutant.of(
                "pieces of a tenth of a second",
                SIZES + "growsBatchWithinTimeLimit",
                "LITE-6/piece-time")
            .edit(
                "storage/AdaptiveBatchSize.java",
                "Duration.ofMillis(15)",
                "Duration.ofMillis(150)"),
        Mutant.of(
                "a piece that is never made smaller",
                SIZES + "shrinksAfterSlowBatch",
                "LITE-6/piece-after-a-slow-one")
            .edit(
                "storage/AdaptiveBatchSize.java",
                ": (int) Math.max(1, rows * (TARGET_NANOS / 2) / nanos);",
                ": rows;"));
  }
}
