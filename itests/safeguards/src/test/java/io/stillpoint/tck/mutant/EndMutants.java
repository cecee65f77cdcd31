package io.stillpoint.tck.mutant;

import java.util.List;

/** SQLite mutants that break snapshot cleanup and error reporting. */
final class EndMutants {
  private static final String FILE = "SqliteFileContractTest$";
  private static final String FAILED = FILE + "Releases#throwsOnceAndReleasesOnFailedFetch";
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
                "SqliteMemoryContractTest$Releases#releasesPermitWithLastItem",
                "SNAP-2/drained")
            .edit(
                "snapshot/SqliteSnapshot.java",
                "view.reader().end(reason);",
                "if (how != End.DRAINED) {\n      view.reader().end(reason);\n    }"),
        Mutant.of("permit kept by a failed stream", FAILED, "SNAP-2/failed")
            .edit("database/LongReader.java", ERROR_ENDS, "      requireOpen(e);\n")
            .edit(SNAPSHOT, FAILURE_ENDS, ""),
        Mutant.of(
                "in-memory snapshot releases its slot on open",
                "SqliteMemoryContractTest$OpenErrors#failsFastWithoutFreePermit",
                "SNAP-8/free")
            .edit(
                "snapshot/SqliteSnapshots.java",
                "opened = true;",
                "opened = !database.inMemory();"),
        Mutant.of("fetch error reported as end of stream", FAILED, "SNAP-3/error-shown")
            .edit(SNAPSHOT, "        throw e;\n", "        return null;\n"),
        Mutant.of(
                "instance stop reported as end of stream",
                FILE + "Interruptions#endsAsDeclaredOnStop",
                "CONF-6/stop")
            .edit(SNAPSHOT, "        throw e;\n", "        return null;\n"));
  }
}
