package io.stillpoint.tck.matrix;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.fixtures.cassandra.CassandraTestServer;
import io.stillpoint.fixtures.mongodb.MongoTestServer;
import io.stillpoint.postgres.TestAddresses;
import io.stillpoint.tck.matrix.RowEvaluator.Verdict;
import io.stillpoint.tck.process.GenericWorker;
import io.stillpoint.tck.process.WorkerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs a sample of the coordination matrix, or the rows whose title matches {@code
 * -Dstillpoint.matrix=REGEX}. Writes the results to {@code target/matrix}.
 */
@Tag("ci")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc")
class MatrixTest {
  /** A cheap scenario of each semantic, on SQLite and PostgreSQL. */
  private static final String SEMANTICS =
      String.join(
          "|",
          "1/cas",
          "2/fail-at-5",
          "3/race",
          "4/stale-owner-fenced",
          "5/lease-expiry",
          "6/fail-then-rerun",
          "7/restored",
          "8/unrelated-writer-untimed");

  /** Adds controls on each backend, and an interrupted commit. */
  private static final String SAMPLE =
      String.join(
          "|",
          "COORD-(" + SEMANTICS + ")/(SQLite|PostgreSQL)",
          "COORD-1/blind-control/SQLite",
          "COORD-8/unrelated-writer-of-a-held-file/SQLite",
          "COORD-4/stale-owner-control/PostgreSQL",
          "COORD-2/commit-unknown/PostgreSQL");

  private static final Set<String> REQUIREMENTS =
      Set.of("COORD-1", "COORD-2", "COORD-3", "COORD-4", "COORD-5", "COORD-7");

  private static final Pattern ROWS =
      Pattern.compile(System.getProperty("stillpoint.matrix", SAMPLE));

  @TempDir Path folder;

  private final Databases databases = new Databases();

  @AfterEach
  void removeDatabases() throws IOException {
    databases.close();
  }

  private void connect(Store store) throws IOException {
    switch (store) {
      case SQLITE -> {}
      case POSTGRES -> databases.addPostgres(new ScratchServer(TestAddresses.of("postgres"), true));
      case MONGODB ->
          databases.addGeneric(store, GenericWorker.parse(MongoTestServer.config("live", "live")));
      case CASSANDRA ->
          databases.addGeneric(
              store, GenericWorker.parse(CassandraTestServer.config("live", "live")));
    }
  }

  private static List<Row> rows(Pattern titles) {
    return Matrix.rows().stream().filter(row -> titles.matcher(row.title()).find()).toList();
  }

  private static Row row(String title) {
    return Matrix.rows().stream()
        .filter(row -> row.title().equals(title))
        .findFirst()
        .orElseThrow();
  }

  @Test
  @Tag("matrix")
  @Tag("COORD-10")
  void rowsMatchExpectations() throws Exception {
    List<Row> rows = rows(ROWS);
    for (Store store : rows.stream().map(Row::store).distinct().toList()) {
      connect(store);
    }
    List<Matrix.Outcome> outcomes =
        new Matrix(databases, false).run(rows, folder, System.out::println);
    Report.write(outcomes, Versions.detect(databases), Path.of("target", "matrix"));
    List<String> wrong =
        outcomes.stream()
            .filter(outcome -> outcome.verdict() != Verdict.MATCH)
            .map(Matrix.Outcome::summary)
            .toList();
    assertEquals(List.of(), wrong);
    assertFalse(outcomes.isEmpty(), "no row matches " + ROWS);
  }

  @Test
  @Tag("COORD-10")
  void sampleHasEachSemanticOnSqliteAndPostgres() {
    for (Store store : Store.sql()) {
      assertEquals(
          IntStream.rangeClosed(1, 8).mapToObj(number -> "COORD-" + number).toList(),
          rows(Pattern.compile(SAMPLE)).stream()
              .filter(row -> row.store() == store && !row.isControl())
              .map(Row::requirement)
              .distinct()
              .sorted()
              .toList(),
          store.title());
    }
  }

  /** The sample shares its processors with other tests, so it must not limit a duration. */
  @Test
  @Tag("COORD-10")
  void sampleHasNoUpperLimits() {
    for (Row row : rows(Pattern.compile(SAMPLE))) {
      assertFalse(
          row.expected().values().stream().anyMatch(value -> value.startsWith("<")), row.title());
    }
  }

  @Test
  @Tag("COORD-10")
  void requirementsHaveControlRows() {
    List<Row> rows = rows(Pattern.compile("/(SQLite|PostgreSQL)"));
    assertTrue(rows.size() >= 16, "too few rows: " + rows.size());
    Set<String> controlled = new TreeSet<>();
    rows.stream().filter(Row::isControl).forEach(row -> controlled.add(row.requirement()));
    assertTrue(controlled.containsAll(REQUIREMENTS), "requirements with a control: " + controlled);
  }

  /** Deletes a publication part with plain SQL. The independent reader must notice. */
  @Test
  @Tag("COORD-10")
  void detectsInjectedCorruption() throws Exception {
    assertDetectsCorruption("COORD-2/normal/SQLite", false);
  }

  /** Covers machines that have neither psql nor sqlite3. */
  @Test
  @Tag("COORD-10")
  @Tag("slow")
  void detectsInjectedCorruptionThroughJdbc() throws Exception {
    assertDetectsCorruption("COORD-2/normal/SQLite", true);
    assertDetectsCorruption("COORD-2/normal/PostgreSQL", true);
  }

  private void assertDetectsCorruption(String title, boolean forceJdbc) throws Exception {
    Matrix matrix = new Matrix(databases, forceJdbc);
    Row intact = row(title);
    connect(intact.store());
    Path rowFolder = folder.resolve(intact.store() + " " + forceJdbc);
    assertEquals(Verdict.MATCH, matrix.run(intact, rowFolder.resolve("honest")).verdict());
    Row planted =
        new Row(
            intact.requirement(),
            intact.name(),
            intact.store(),
            null,
            intact.expected(),
            run -> {
              WorkerProcess client = run.client();
              String revision = client.call("counter s");
              client.call("publish p d 8 s " + revision);
              run.inject("DELETE FROM publication_parts WHERE number = 3");
              run.observe("response", "Created");
              PublicationRows.read(run);
            });
    Matrix.Outcome outcome = matrix.run(planted, rowFolder.resolve("planted"));
    assertEquals(Verdict.MISMATCH, outcome.verdict());
    assertEquals("1", outcome.reading().get("incomplete"));
  }

  @Test
  @Tag("COORD-10")
  void controlThatDoesNotFailIsInconclusive() {
    Row control = row("COORD-1/blind-control/SQLite");
    Row protectedRow = row("COORD-1/cas/SQLite");
    assertEquals(Verdict.INCONCLUSIVE, RowEvaluator.evaluate(control, protectedRow.expected()));
    assertEquals(Verdict.MATCH, RowEvaluator.evaluate(protectedRow, protectedRow.expected()));
    assertEquals(Verdict.MISMATCH, RowEvaluator.evaluate(protectedRow, Map.of()));
  }

  @Test
  @Tag("COORD-10")
  void printsObservedValuesOnlyWhenUnexpected() {
    Row control = row("COORD-1/blind-control/SQLite");
    Map<String, String> reading = Map.of("lost updates", "140");
    assertEquals(
        "PASS COORD-1/blind-control/SQLite: the control detected the disabled safeguard",
        new Matrix.Outcome(control, reading, Verdict.MATCH, "").summary());
    String failure =
        new Matrix.Outcome(row("COORD-1/cas/SQLite"), reading, Verdict.MISMATCH, "").summary();
    assertTrue(failure.startsWith("FAIL COORD-1/cas/SQLite: observed {lost updates=140}"), failure);
  }
}
