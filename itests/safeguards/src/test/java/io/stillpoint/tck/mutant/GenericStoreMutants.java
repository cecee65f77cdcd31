package io.stillpoint.tck.mutant;

import java.util.List;

/** Mutants that break one safeguard of the generic metadata store each. */
final class GenericStoreMutants {
  private static final String TEST = "io.stillpoint.sqlite.coordination.GenericStoreTest#";
  private static final String TABLE = "metadata/MetadataTable.java";

  private GenericStoreMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.of(
                "generic store: deleted table recreated",
                TEST + "neverRecreatesDeletedTable",
                "COORD-12/lost")
            .edit(TABLE, "storage.describe(CREATED_ID, deadline).isPresent()", "false"),
        Mutant.of(
                "generic store: empty database taken for a new one",
                TEST + "neverRecreatesTableOfRunningServerInEmptyDatabase",
                "COORD-12/lost")
            .edit(TABLE, "seen ||", ""),
        Mutant.of(
                "generic store: anchor not checked",
                TEST + "neverTakesEmptiedTableForEmptyStore",
                "COORD-12/lost")
            .edit("metadata/View.java", "fetch(List.of(Key.ANCHOR), deadline).isEmpty()", "false"),
        Mutant.of(
                "generic store: entries that are only read are not checked",
                TEST + "neverReusesRevisionOfRowThatCameAndWentDuringCreate",
                "COORD-1/floor")
            .edit(
                "metadata/Transaction.java",
                "Stream.concat(writes.keySet().stream(), reads.keySet().stream())",
                "writes.keySet().stream()"),
        Mutant.of(
                "generic store: token's epoch ignored",
                TEST + "fencesCommitThatWasPlannedInEarlierEpoch",
                "COORD-7/in-flight")
            .edit("metadata/StoredJob.java", "it.epoch() == epoch", "true"),
        Mutant.of(
                "generic store: mark not read",
                TEST + "noticesRestoreAlthoughAnotherServerSeemsPresent",
                "COORD-7/rolled-back")
            .edit("metadata/Membership.java", "Math.max(highest, readMark())", "highest"),
        Mutant.of(
                "generic store: export does not fence",
                TEST + "keepsPausedServerFromStoreThatIsBeingMoved",
                "COORD-11/paused")
            .edit(
                "metadata/GenericTransfer.java",
                ".map(view -> view.alter(view.header(), deadline))",
                ""));
  }
}
