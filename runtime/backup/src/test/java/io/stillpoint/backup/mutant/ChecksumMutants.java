package io.stillpoint.backup.mutant;

import io.stillpoint.tck.mutant.Mutant;
import java.util.List;

/** Mutants that pass a damaged value on, or store one without a checksum. */
final class ChecksumMutants {
  private static final String TEST = "io.stillpoint.backup.DamageTest#";
  private static final String COMMIT = TEST + "returnsNoDamagedItemFromCommit";
  private static final String LOAD = TEST + "addsChecksumsToLoadedEntries";
  private static final String CHECKSUMS = "backend/guard/Checksums.java";

  private ChecksumMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.ofEngine(
                "checks no item of a snapshot",
                TEST + "failsSnapshotAtDamagedItem",
                "OPS-28/snapshot")
            .edit(
                "backend/guard/GuardedSnapshots.java",
                "new ReadKey(table, space,",
                "new ReadKey(table, Spaces.WATERMARKS,"),
        Mutant.ofEngine("checks no item that fails an expectation", COMMIT, "OPS-28/mismatch")
            .edit(CHECKSUMS, "current.entry() == null", "true"),
        Mutant.ofEngine("checks no item that a commit has replaced", COMMIT, "OPS-28/old")
            .edit(CHECKSUMS, "!applied.old().isEmpty()", "false"),
        Mutant.ofEngine("loads entries without checksums", LOAD, "OPS-28/load")
            .edit(CHECKSUMS, "add(address, entry.writeId(), entry.value())", "entry.value()"),
        Mutant.ofEngine("loads whole items without checksums", LOAD, "OPS-28/load")
            .edit(CHECKSUMS, "add(table, Spaces.ITEMS, item.item())", "item.item()"),
        Mutant.ofEngine("loads the index entries of items without checksums", LOAD, "OPS-28/load")
            .edit(CHECKSUMS, "add(table, space, entry)", "entry"));
  }
}
