package io.stillpoint.backup.mutant;

import io.stillpoint.engine.mutant.MutantSuite;
import java.util.List;

/** Checks that the tests of backups detect each of their mutants. */
class BackupMutantsTest extends MutantSuite {
  BackupMutantsTest() {
    super(
        List.of(
            BackupMutants.all(),
            ArchiveMutants.all(),
            BackupAuthorizationMutants.all(),
            ChecksumMutants.all()));
  }
}
