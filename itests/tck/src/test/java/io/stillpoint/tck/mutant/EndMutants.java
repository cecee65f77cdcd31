package io.stillpoint.tck.mutant;

import java.util.List;

/** SQLite mutants that break snapshot cleanup, error reporting and permit limits. */
final class EndMutants {
  private static final String FILE = "SqliteFileSnapshotTest$";
  private static final String FAILED = FILE + "Releases#throwsOnceAndReleasesOnFailedFetch";
  private static final String LIMIT = FILE + "OpenErrors#failsFastWithoutFreePermit";
  private static final String SNAPSHOT = "support/snapshot/PagedSnapshot.java";

  /** The fallback that ends a snapshot after a failed fetch, if the backend has not. */
  static final String FAILURE_ENDS =
      "          end(End.CLOSED, \"a page of \" + table + \" could not be read\");\n";

  private static final String ERROR_ENDS =
      "      requireOpen(e);\n      end(\"a read failed: \" + e.getMessage());\n";

  private EndMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.of(
                "permit kept by a drained stream",
                FILE + "Releases#releasesPermitWithLastItem",
                "SNAP-2/drained")
            .edit(
                "snapshot/SqliteSnapshot.java",
                "view.reader().end(reason);",
                "if (how != End.DRAINED) {\n      view.reader().end(reason);\n    }"),
        Mutant.of(
                "permit kept by a drained copy in memory",
                "SqliteMemorySnapshotTest$Releases#releasesPermitWithLastItem",
                "SNAP-2/drained")
            .edit(
                "snapshot/SqliteSnapshot.java",
                "view.reader().end(reason);",
                "if (how != End.DRAINED) {\n      view.reader().end(reason);\n    }"),
        Mutant.of("permit kept by a failed stream", FAILED, "SNAP-2/failed")
            .edit("database/LongReader.java", ERROR_ENDS, "      requireOpen(e);\n")
            .edit(SNAPSHOT, FAILURE_ENDS, ""),
        Mutant.of(
                "permit kept by a snapshot that was closed unread",
                FILE + "Releases#releasesUnreadSnapshotOnClose",
                "SNAP-2/never-read")
            .edit(
                "snapshot/SqliteSnapshot.java",
                "view.reader().end(reason);",
                "if (how != End.CLOSED) {\n      view.reader().end(reason);\n    }"),
        Mutant.of(
                "permit kept by a stream that was abandoned and closed",
                FILE + "Releases#releasesPartlyReadSnapshotOnClose",
                "SNAP-2/abandoned")
            .edit(SNAPSHOT, "        PagedSnapshot.this.close();\n", ""),
        Mutant.of(
                "permit kept by a rejected open",
                FILE + "OpenErrors#rejectsSnapshotOfMissingTable",
                "SNAP-8/refused-open-keeps-nothing")
            .edit(
                "snapshot/StandardReadViewFactory.java",
                "reader.end(\"the snapshot failed to open\");",
                "")
            .edit("snapshot/SqliteSnapshots.java", "slot.run();", ""),
        Mutant.of(
                "only the read view releases the permit of a rejected open",
                FILE + "OpenErrors#rejectsSnapshotOfMissingTable",
                "SNAP-8/refused-open-keeps-nothing")
            .edit("snapshot/SqliteSnapshots.java", "slot.run();", "")
            .survivesBecause(
                "the view's reader also releases the slot, and either release is enough"),
        Mutant.of(
                "in-memory snapshot releases its slot on open",
                "SqliteMemorySnapshotTest$OpenErrors#failsFastWithoutFreePermit",
                "SNAP-8/free")
            .edit(
                "snapshot/SqliteSnapshots.java",
                "opened = true;",
                "opened = !database.inMemory();"),
        Mutant.of(
                "draining a non-item cursor ends the snapshot",
                FILE + "Releases#keepsSnapshotOpenAfterIndexCursor",
                "SNAP-2/entries-hold")
            .edit(
                SNAPSHOT,
                "        if (isItemCursor) {\n          end(",
                "        if (drained) {\n          end("),
        Mutant.of("one snapshot more than there are permits", LIMIT, "SNAP-6/limit")
            .edit("support/concurrent/Permits.java", "if (free() == 0) {", "if (free() < 0) {"),
        Mutant.of("an open over the limit waits", LIMIT, "SNAP-6/limit-at-once")
            .edit(
                "support/concurrent/Permits.java",
                "if (free() == 0) {",
                "if (free() == 0) {\n"
                    + "      java.util.concurrent.locks.LockSupport.parkNanos(1_500_000_000L);"),
        Mutant.of("an open that takes no permit", LIMIT, "SNAP-8/free")
            .edit("support/concurrent/Permits.java", "held.merge(kind, 1, Integer::sum);", ""),
        Mutant.of(
                "a table that is CREATING can be read",
                FILE + "OpenErrors#rejectsSnapshotOfCreatingTable",
                "SNAP-6/in-use")
            .edit(
                "snapshot/SqliteSnapshot.java",
                "super(row.table(),",
                SnapshotMutants.withAlteredDocument("CREATING", "ACTIVE")),
        Mutant.of(
                "wrong exception for a missing table",
                FILE + "OpenErrors#rejectsSnapshotOfMissingTable",
                "SNAP-6/missing")
            .edit("snapshot/SqliteSnapshots.java", "if (row == null) {", "if (row.number() < 0) {"),
        Mutant.of("the error is thrown twice", FAILED, "SNAP-3/thrown-once")
            .edit(SNAPSHOT, "errorThrown = true;", ""),
        Mutant.of("stream continues after an error", FAILED, "SNAP-3/nothing-after-error")
            .edit("database/LongReader.java", ERROR_ENDS, "      requireOpen(e);\n")
            .edit(SNAPSHOT, FAILURE_ENDS, "")
            .edit(SNAPSHOT, "errorThrown = true;\n        page = new ArrayDeque<>();\n", ""),
        Mutant.of("fetch error reported as end of stream", FAILED, "SNAP-3/error-shown")
            .edit(SNAPSHOT, "        throw e;\n", "        return null;\n"),
        Mutant.of(
                "instance stop reported as end of stream",
                FILE + "Interruptions#endsAsDeclaredOnStop",
                "CONF-6/stop")
            .edit(SNAPSHOT, "        throw e;\n", "        return null;\n"),
        Mutant.of(
                "an abort leaves snapshots open",
                FILE + "Interruptions#endsAsDeclaredOnAbort",
                "CONF-6/abort")
            .edit(
                "database/LongReaders.java",
                "readers.forEach(reader -> reader.abort(withInstanceName.apply(reason)));",
                ""));
  }
}
