package io.stillpoint.tck.mutant;

import io.stillpoint.tck.matrix.MatrixMutants;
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

/** Checks that the TCK or the backend's own tests detect each backend mutant. */
@Tag("CONF-5")
@Tag("mutants")
class MutantsTest {
  private static final List<List<Mutant>> LISTS =
      List.of(
          SnapshotMutants.all(),
          EndMutants.all(),
          BatchMutants.all(),
          LockTimeMutants.all(),
          OwnerMutants.all(),
          CoordinationMutants.all(),
          PostgresBatchMutants.all(),
          PostgresCoordinationMutants.all(),
          PostgresSnapshotMutants.all(),
          PostgresDropMutants.all(),
          PostgresSeparateMutants.all());

  @TempDir private static Path folder;

  private static MutantTable table;

  /** Many mutants are detected by a timeout, so shorter timeouts speed up the run. */
  @BeforeAll
  static void shortenTimeouts() {
    table = new MutantTable(folder);
    System.setProperty("stillpoint.tck.drainSeconds", "10");
    System.setProperty("stillpoint.tck.writerSeconds", "10");
    System.setProperty("stillpoint.tck.patienceSeconds", "5");
  }

  @AfterAll
  static void printTable() throws InterruptedException {
    System.clearProperty("stillpoint.tck.drainSeconds");
    System.clearProperty("stillpoint.tck.writerSeconds");
    System.clearProperty("stillpoint.tck.patienceSeconds");
    table.print();
  }

  @TestFactory
  Stream<DynamicTest> areCaught() {
    return table.tests(LISTS);
  }

  @Test
  void areUpToDate() throws IOException {
    MutantCheck.assertUpToDate(
        Stream.concat(LISTS.stream().flatMap(List::stream), MatrixMutants.all().stream()).toList(),
        folder);
  }

  @Test
  void sharedClassesExist() throws ClassNotFoundException {
    for (String name : MutantModule.SHARED) {
      Class.forName(name, false, getClass().getClassLoader());
    }
  }
}
