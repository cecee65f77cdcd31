package io.stillpoint.migration.mutant;

import io.stillpoint.tck.mutant.Mutant;
import java.util.List;

/** Mutants that let the copy of a migration differ from its source unnoticed. */
final class MigrationMutants {
  private static final String TEST = "io.stillpoint.migration.MigrationTest#";

  private MigrationMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.ofEngine(
                "an incomplete copy is exported",
                TEST + "offersNoSnapshotUntilItHasCaughtUp",
                "HA-4/incomplete")
            .edit("snapshot/SnapshotSource.java", ".isIncompleteCopy()", ".isPaused()"),
        Mutant.ofEngine(
                "a copy's index changes apart from its item",
                TEST + "keepsAnItemInItsIndexesWhileItChanges",
                "HA-4/index")
            .edit(
                "job/transfer/TableSink.java",
                "copy.copy().definition().indexes().isEmpty()",
                "true"),
        Mutant.ofEngine(
                "a migration does not fence its previous owner",
                TEST + "fencesAnOwnerThatWasPaused",
                "BKP-10/fenced")
            .edit(
                "migration/MigrationJobHandler.java",
                "copy = context.alter(table, table.definition());",
                "copy = context.host().data(table);"),
        Mutant.ofEngine(
                "a migration finishes while its source is written",
                TEST + "refusesToFinishWhileTheSourceIsWritten",
                "BKP-10/quiet")
            .edit(
                "migration/StreamFollower.java",
                "boolean isQuiet(long seconds) {",
                "boolean isQuiet(long seconds) { if (seconds > 0) { return true; }"),
        Mutant.ofEngine(
                "a migration takes a silent stream for a quiet source",
                TEST + "findsWhatASilentStreamHasWithheld",
                "BKP-10/silent")
            .edit("migration/MigrationWorker.java", "!draining.trustsStream()", "false"),
        Mutant.ofEngine(
                "a signature covers any content",
                TEST + "contactsNoSourceThatWasChangedInTheDatabase",
                "OPS-5/signed")
            .edit(
                "deployment/masterkey/RecordSignatures.java",
                "!signature.digest().equals(record.digest())",
                "false"),
        Mutant.ofEngine(
                "a migration misses unreported trimming",
                TEST + "noticesTrimmingThatTheSourceDoesNotReport",
                "BKP-10/gap")
            .edit(
                "migration/Shard.java",
                "status = resumes ? Status.REOPENED : Status.OPEN;",
                "status = Status.OPEN;"));
  }
}
