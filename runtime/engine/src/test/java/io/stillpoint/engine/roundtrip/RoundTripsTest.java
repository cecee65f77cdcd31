package io.stillpoint.engine.roundtrip;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.engine.roundtrip.SampleRequests.Sample;
import io.stillpoint.engine.silence.TestDatabase;
import io.stillpoint.fixtures.postgres.RestartableServer;
import io.stillpoint.fixtures.postgres.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks the table in docs/internals/round-trips.md against real databases. A count can be too high
 * but never too low, so a request is repeated until it shows the documented one.
 */
@Tag("ci")
@Tag("NET-8")
class RoundTripsTest {
  private static final Path PAGE = Path.of("../../docs/internals/round-trips.md");
  private static final String UP_TO = "up to ";
  private static final int ATTEMPTS = Integer.getInteger("stillpoint.trips.attempts", 60);

  /** Long pauses suit a busy machine. Short ones keep a request within its time limits. */
  private static final int[] PAUSE_MILLIS = {10, 25, 50, 100, 200};

  @Test
  void takesDocumentedRoundTripsOnPostgres() throws Exception {
    try (RestartableServer postgres = RestartableServer.start(TestServer.folder())) {
      assertDocumented(TestDatabase.onPostgres(postgres), "PostgreSQL");
    }
  }

  @Test
  void takesDocumentedRoundTripsOnMongo() throws Exception {
    assertDocumented(TestDatabase.onMongo(), "MongoDB");
  }

  /** The driver's requests overlap on one connection, so these counts are less exact. */
  @Test
  @Tag("backends")
  void reportsRoundTripsOnCassandra() throws Exception {
    try (ProxiedServer server = new ProxiedServer(TestDatabase.onCassandra())) {
      server.prepare();
      for (Sample sample : SampleRequests.ALL) {
        List<Integer> counts = countUntil(server, sample, found -> found.size() == 4);
        assertFalse(counts.isEmpty(), sample.name() + " has never succeeded");
        System.out.printf(
            "Cassandra, %s: %d of %s%n", sample.name(), Collections.min(counts), counts);
      }
    }
  }

  private static void assertDocumented(TestDatabase database, String backend) throws Exception {
    try (ProxiedServer server = new ProxiedServer(database)) {
      Map<String, String> documented = readColumn(backend);
      assertEquals(SampleRequests.ALL.size(), documented.size(), "rows of " + PAGE);
      server.prepare();
      assertAll(
          SampleRequests.ALL.stream()
              .map(sample -> () -> assertCount(server, sample, documented.get(sample.name()))));
    }
  }

  private static void assertCount(ProxiedServer server, Sample sample, String documented)
      throws InterruptedException {
    int trips = Integer.parseInt(documented.replace(UP_TO, ""));
    Predicate<Integer> matches =
        count -> documented.startsWith(UP_TO) ? count <= trips : count == trips;
    List<Integer> counts = countUntil(server, sample, found -> found.stream().anyMatch(matches));
    String result = "%s: counted %s, documented %s".formatted(sample.name(), counts, documented);
    System.out.println(result);
    assertTrue(counts.stream().anyMatch(matches), result);
  }

  private static List<Integer> countUntil(
      ProxiedServer server, Sample sample, Predicate<List<Integer>> enough)
      throws InterruptedException {
    List<Integer> counts = new ArrayList<>();
    for (int attempt = 0; attempt < ATTEMPTS && !enough.test(counts); attempt++) {
      Duration pause = Duration.ofMillis(PAUSE_MILLIS[attempt % PAUSE_MILLIS.length]);
      server.count(sample, pause).ifPresent(counts::add);
    }
    return counts;
  }

  /** Returns a backend's cells by the name of the request. */
  private static Map<String, String> readColumn(String backend) throws IOException {
    List<List<String>> rows =
        Files.readAllLines(PAGE).stream()
            .filter(line -> line.startsWith("| "))
            .map(line -> List.of(line.substring(2).split(" \\| ?")))
            .toList();
    int column = rows.get(0).indexOf(backend);
    Map<String, String> cells = new HashMap<>();
    rows.stream().skip(2).forEach(row -> cells.put(row.get(0), row.get(column)));
    return cells;
  }
}
