package io.stillpoint.migration.mutant;

import io.stillpoint.engine.mutant.MutantSuite;
import java.util.List;

/** Checks that the tests of migrations detect each of their mutants. */
class MigrationMutantsTest extends MutantSuite {
  MigrationMutantsTest() {
    super(List.of(MigrationMutants.all()));
  }
}
