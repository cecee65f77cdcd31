package io.stillpoint.tck.mutant;

import java.util.List;

/**
 * Mistakes that are typical of a new backend: checks that cause no conflict, short responses taken
 * for complete ones, untrue limits and misapplied deadlines. Each targets a contract that vendors
 * run.
 */
final class VendorMutants {
  private static final String STORAGE = "SqliteFileContractTest$";
  private static final String SNAPSHOTS = "SqliteFileSnapshotTest$";
  private static final String LIMIT_CHECK =
      "batch.requireWithin(MAX_BATCH_ENTRIES, MAX_BATCH_BYTES);";

  private VendorMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.of(
                "short snapshot page taken for the last",
                SNAPSHOTS + "KeyOrder#streamsAllLargeItems",
                "CONF-3/short-page")
            .edit("snapshot/PageBounds.java", "1L << 20", "16L << 20")
            .edit(
                "snapshot/SqlitePageReader.java",
                "!page.more()",
                "!page.more() || page.entries().size() < bounds.entries()"),
        Mutant.of(
                "short response taken for the end of a range",
                STORAGE + "Ranges#readsMoreThanOneDatabaseResponse",
                "DDB-3/short-page")
            .edit(
                "storage/RangeReads.java",
                "if (entries.size() == request.maxEntries()",
                "if (bytes > 16 << 20) { break; } if (entries.size() == request.maxEntries()"),
        withoutLock(
            "check of an absent key",
            "change.kind() == Change.Kind.CHECK && row.expectedWriteId() == null",
            "preventsWriteSkewOnAbsentKeys",
            "DDB-11/check-absent"),
        withoutLock(
            "check of a present key",
            "change.kind() == Change.Kind.CHECK && row.expectedWriteId() != null",
            "preventsWriteSkewOnPresentKeys",
            "DDB-11/check-present"),
        withoutLock(
            "delete of an absent key",
            "change.kind() == Change.Kind.DELETE",
            "preventsWriteSkewOnDeletesOfAbsentKeys",
            "DDB-11/delete-absent"),
        withRealLimits("bytes", "MAX_BATCH_ENTRIES, 16 << 20"),
        withRealLimits("entries", "4096, MAX_BATCH_BYTES"),
        Mutant.of(
                "declared byte limit is not enforced",
                STORAGE + "Commits#rejectsBatchOverByteLimit",
                "DDB-4/byte-limit")
            .edit(
                "storage/SqliteStorage.java",
                LIMIT_CHECK,
                "batch.requireWithin(MAX_BATCH_ENTRIES, Long.MAX_VALUE);"),
        Mutant.of(
                "snapshot ignores the open deadline",
                SNAPSHOTS + "OpenErrors#rejectsOpenAfterDeadline",
                "SNAP-6/deadline")
            .edit("snapshot/SqliteSnapshots.java", "deadline.hasPassed()", "false"),
        Mutant.ofPostgres(
                "snapshot ends at the open deadline",
                "PostgresSnapshotTest$Refusals#keepsSnapshotOpenPastDeadline",
                "SNAP-6/outlives-deadline")
            .edit("snapshot/PostgresSnapshots.java", "connection.clearDeadline();", ""));
  }

  private static Mutant withoutLock(String change, String condition, String test, String id) {
    return Mutant.ofPostgres(
            change + " causes no conflict", "PostgresContractTest$Concurrent#" + test, id)
        .edit(
            "storage/GroupTransaction.java",
            "stripes.add(",
            "if (!(" + condition + ")) stripes.add(");
  }

  private static Mutant withRealLimits(String unit, String limits) {
    return Mutant.of(
            "accepts fewer " + unit + " than declared",
            STORAGE + "Commits#acceptsBatchAtDeclaredLimits",
            "DDB-4/declared-limits")
        .edit("storage/SqliteStorage.java", LIMIT_CHECK, "batch.requireWithin(" + limits + ");");
  }
}
