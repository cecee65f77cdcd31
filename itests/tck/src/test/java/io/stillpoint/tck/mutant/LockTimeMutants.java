package io.stillpoint.tck.mutant;

import java.util.List;

/** SQLite mutants that break the limits on how long a transaction holds the write lock. */
final class LockTimeMutants {
  private static final String WRITER = "io.stillpoint.sqlite.database.WriterTest#";
  private static final String SIZES = "io.stillpoint.sqlite.storage.AdaptiveBatchSizeTest#";

  private LockTimeMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.of("group has no time limit", WRITER + "limitsGroupByTime", "LITE-6/group-time")
            .edit(
                "database/Writer.java",
                " || nanoTime.getAsLong() - start > MAX_GROUP_NANOS",
                " || nanoTime.getAsLong() < start"),
        Mutant.of(
                "group time limit ten times too high",
                WRITER + "limitsGroupByTime",
                "LITE-6/group-time")
            .edit("database/Writer.java", "Duration.ofMillis(20)", "Duration.ofMillis(200)"),
        Mutant.of("group has no byte limit", WRITER + "limitsGroupByBytes", "LITE-6/group-bytes")
            .edit("database/Writer.java", " || bytes >= MAX_GROUP_BYTES", ""),
        Mutant.of(
                "slow transaction not reported",
                WRITER + "reportsOnlyTransactionsOver50Millis",
                "LITE-6/long-holds-logged")
            .edit(
                "database/Writer.java",
                "if (ended - start > SLOW_NANOS) {",
                "if (ended < start) {"),
        Mutant.of(
                "a bulk load in one transaction",
                "SqliteLogTest#writesBulkLoadInChunks",
                "LITE-6/load-in-pieces")
            .edit("storage/SqliteStorage.java", " && pendingBytes < LOAD_BYTES", "")
            .edit(
                "storage/SqliteStorage.java",
                "pendingBytes >= LOAD_BYTES || chunks.size() == LOAD_CHUNKS || ",
                ""),
        Mutant.of(
                "bulk load uses 16 MB transactions",
                "SqliteLogTest#writesBulkLoadInChunks",
                "LITE-6/load-in-pieces")
            .edit("storage/SqliteStorage.java", "LOAD_BYTES = 1L << 20", "LOAD_BYTES = 16L << 20"),
        Mutant.of(
                "table deleted in one transaction",
                "SqliteLogTest#deletesTableInSmallBatches",
                "LITE-6/cleared-in-pieces")
            .edit(
                "storage/Reclaimer.java",
                "delete.setInt(1, batchSize.rows());",
                "delete.setInt(1, Integer.MAX_VALUE);"),
        Mutant.of(
                "delete batches ten times too long",
                SIZES + "growsBatchWithinTimeLimit",
                "LITE-6/piece-time")
            .edit(
                "storage/AdaptiveBatchSize.java",
                "Duration.ofMillis(15)",
                "Duration.ofMillis(150)"),
        Mutant.of(
                "batch size never shrinks",
                SIZES + "shrinksAfterSlowBatch",
                "LITE-6/piece-after-a-slow-one")
            .edit(
                "storage/AdaptiveBatchSize.java",
                ": (int) Math.max(1, rows * (TARGET_NANOS / 2) / nanos);",
                ": rows;"));
  }
}
