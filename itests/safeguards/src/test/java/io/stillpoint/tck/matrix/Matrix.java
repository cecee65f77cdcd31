package io.stillpoint.tck.matrix;

import io.stillpoint.tck.matrix.RowEvaluator.Verdict;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/** Runs and evaluates rows sequentially, without retries. */
final class Matrix {
  private final Databases databases;
  private final boolean forceJdbc;

  /**
   * Creates a runner.
   *
   * @param databases must have the database of each row that is run
   * @param forceJdbc whether to read through JDBC even if psql and sqlite3 are installed
   */
  Matrix(Databases databases, boolean forceJdbc) {
    this.databases = databases;
    this.forceJdbc = forceJdbc;
  }

  /**
   * The result of one row.
   *
   * @param problem why the row did not run to completion, or an empty string
   */
  record Outcome(Row row, Map<String, String> reading, Verdict verdict, String problem) {
    /** Formats the outcome as one line. Observed values appear only if they are unexpected. */
    String summary() {
      String difference =
          (problem.isEmpty() ? "observed " + reading : problem) + "; expected " + row.expected();
      return switch (verdict) {
        case MATCH ->
            "PASS "
                + row.title()
                + (row.isControl() ? ": the control detected the disabled safeguard" : "");
        case NOT_RUN -> "SKIP " + row.title() + ": " + problem;
        case MISMATCH -> "FAIL " + row.title() + ": " + difference;
        case INCONCLUSIVE -> "INCONCLUSIVE " + row.title() + ": " + difference;
      };
    }
  }

  static List<Row> rows() {
    List<Row> rows = new ArrayList<>();
    for (Store store : Store.sql()) {
      rows.addAll(RevisionRows.of(store));
      rows.addAll(PublicationRows.of(store));
      rows.addAll(IntentRows.of(store));
      rows.addAll(OwnershipRows.of(store));
      rows.addAll(QueueRows.of(store));
      rows.addAll(MigrationRows.of(store));
      rows.addAll(RestoreAndLatencyRows.of(store));
      rows.addAll(FairnessRows.of(store));
      rows.addAll(DeferredRows.of(store));
      rows.addAll(SerializableRows.of(store));
    }
    rows.addAll(GenericStoreRows.all());
    return rows;
  }

  /**
   * Runs the rows.
   *
   * @param folder a folder for working files
   * @param progress receives one line per row
   */
  List<Outcome> run(List<Row> rows, Path folder, Consumer<String> progress) throws Exception {
    List<Outcome> outcomes = new ArrayList<>();
    for (Row row : rows) {
      long startNanos = System.nanoTime();
      Outcome outcome = run(row, folder.resolve("row" + outcomes.size()));
      outcomes.add(outcome);
      double seconds = (System.nanoTime() - startNanos) / 1e9;
      progress.accept(String.format(Locale.ROOT, "%s (%.1f s)", outcome.summary(), seconds));
    }
    return outcomes;
  }

  /** Runs one row with its working files in the given folder. */
  Outcome run(Row row, Path folder) throws Exception {
    if (row.needsOwnServer() && !databases.postgres().isDedicated()) {
      return new Outcome(row, Map.of(), Verdict.NOT_RUN, "requires a dedicated database server");
    }
    Files.createDirectories(folder);
    String problem = "";
    Map<String, String> reading;
    try (Run run = new Run(row, folder, databases, forceJdbc)) {
      try {
        row.scenario().run(run);
      } catch (AssertionError | RuntimeException | java.util.concurrent.TimeoutException e) {
        problem = e.toString();
      }
      reading = run.observations();
    }
    Verdict verdict = RowEvaluator.evaluate(row, problem.isEmpty() ? reading : Map.of());
    return new Outcome(row, reading, verdict, problem);
  }
}
