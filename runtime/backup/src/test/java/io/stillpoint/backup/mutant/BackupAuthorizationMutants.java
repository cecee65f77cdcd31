package io.stillpoint.backup.mutant;

import io.stillpoint.tck.mutant.Mutant;
import java.util.List;

/** Mutants that let a restore or import reveal a table that a policy withholds. */
final class BackupAuthorizationMutants {
  private static final String TEST = "io.stillpoint.backup.BackupAuthorizationTest#";

  private BackupAuthorizationMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.ofEngine(
                "authorization loses the guard with the context",
                "io.stillpoint.backup.GuardCoverageTest#consultsGuardInEveryOperation",
                "IAM-2/guarded")
            .edit(
                "backup/request/TransferOperations.java",
                "request.table(), context)",
                "request.table(), io.stillpoint.engine.catalog.CallContext.forBackground("
                    + "context.account(), context.deadline()))"),
        Mutant.ofEngine(
                "authorization skips a restore's source",
                TEST + "needsSourceAndTargetToRestore",
                "IAM-2/denied")
            .edit(
                "backup/request/BackupOperations.java",
                "Stream.of(source),",
                "Stream.<Access>empty(),"),
        Mutant.ofEngine(
                "authorization skips an import's bucket",
                TEST + "importsOnlyForThoseWhoMayReadAllTables",
                "IAM-2/denied")
            .edit(
                "backup/request/TransferOperations.java",
                "accesses.add(Access.allTables(\"Scan\"));",
                ""),
        Mutant.ofEngine(
                "authorization skips an archive's tags",
                TEST + "judgesSourcesByTheirTagsEvenAfterDeletion",
                "IAM-2/denied")
            .edit(
                "backup/request/ContinuousBackupOperations.java",
                "context.authorize(",
                "java.util.Objects.requireNonNull("));
  }
}
