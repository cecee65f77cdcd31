package io.stillpoint.engine.mutant;

import io.stillpoint.tck.mutant.Mutant;
import io.stillpoint.tck.mutant.MutantCheck;
import io.stillpoint.tck.mutant.MutantTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the engine's tests detect each of its mutants. */
@Tag("mutants")
@Tag("COORD-4")
@Tag("COORD-5")
@Tag("DDB-12")
@Tag("RT-5")
@Tag("RT-11")
class EngineMutantsTest {
  private static final List<List<Mutant>> LISTS =
      List.of(
          WriteMutants.all(),
          ChangeLogMutants.all(),
          JobMutants.all(),
          MigrationMutants.all(),
          BackupMutants.all(),
          ExpiryMutants.all(),
          StatementMutants.all(),
          SharedHomeMutants.all(),
          SwapMutants.all(),
          TimelineMutants.all());

  @TempDir private static Path folder;

  private static MutantTable table;

  @BeforeAll
  static void createTable() {
    table = new MutantTable(folder);
  }

  @AfterAll
  static void printTable() throws InterruptedException {
    table.print();
  }

  @TestFactory
  Stream<DynamicTest> areCaught() {
    return table.tests(LISTS);
  }

  @Test
  void areUpToDate() throws IOException {
    MutantCheck.assertUpToDate(LISTS.stream().flatMap(List::stream).toList(), folder);
  }
}
