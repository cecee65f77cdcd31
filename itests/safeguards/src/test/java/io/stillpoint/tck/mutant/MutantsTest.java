package io.stillpoint.tck.mutant;

import io.stillpoint.tck.matrix.MatrixMutants;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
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
          OwnerMutants.all(),
          CoordinationMutants.all(),
          GenericStoreMutants.all(),
          MongoMutants.all(),
          CassandraMutants.all(),
          RocksMutants.all(),
          ElusiveMutants.all(),
          PostgresBatchMutants.all(),
          PostgresCoordinationMutants.all(),
          PostgresFailoverMutants.all(),
          PostgresSnapshotMutants.all(),
          PostgresDropMutants.all(),
          PostgresSeparateMutants.all());

  /**
   * Settings for target tests, in both the default build and a soak. Many mutants are detected by a
   * timeout, so timeouts are short. Six kills cover every step at which a worker can be killed.
   */
  private static final Map<String, String> SETTINGS =
      Map.of(
          "stillpoint.tck.drainSeconds",
          "10",
          "stillpoint.tck.writerSeconds",
          "10",
          "stillpoint.tck.timeoutSeconds",
          "5",
          "stillpoint.tck.sample",
          "false",
          "stillpoint.tck.busy",
          "false",
          "stillpoint.rounds",
          "1",
          "stillpoint.workerKills",
          "6");

  private static Properties originalProperties;

  @TempDir private static Path folder;

  private static MutantTable table;

  @BeforeAll
  static void applySettings() {
    table = new MutantTable(folder);
    originalProperties = (Properties) System.getProperties().clone();
    SETTINGS.forEach(System::setProperty);
  }

  @AfterAll
  static void printTable() throws InterruptedException {
    table.print();
    System.setProperties(originalProperties);
  }

  @TestFactory
  @Tag("ci")
  Stream<DynamicTest> areCaught() {
    return table.tests(LISTS);
  }

  @Test
  void areUpToDate() throws IOException {
    MutantCheck.assertUpToDate(
        Stream.concat(LISTS.stream().flatMap(List::stream), MatrixMutants.all().stream()).toList(),
        folder);
  }
}
