package io.stillpoint.tck.matrix;

import io.stillpoint.postgres.database.Address;
import io.stillpoint.support.config.SecretReference;
import io.stillpoint.tck.matrix.RowEvaluator.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * Runs the matrix as a separate program for {@code contract:run}.
 *
 * <p>The arguments are an output folder, which receives {@code matrix.tsv} and {@code matrix.md},
 * and a regular expression that selects rows. PostgreSQL settings come from the environment as
 * {@code STILLPOINT_CONTRACT_<key>}; without a host, only SQLite rows run. Prints one line per row
 * and a summary. Exits with 0 if all rows that ran passed, and 1 otherwise.
 */
public final class ContractRun {
  static final String SETTING = "STILLPOINT_CONTRACT_";

  private ContractRun() {}

  public static void main(String[] arguments) throws Exception {
    String problem;
    try {
      problem = run(Path.of(arguments[0]), Pattern.compile(arguments[1]), System.getenv());
    } catch (SQLException e) {
      problem = "Cannot create scratch databases: " + e.getMessage();
    }
    if (!problem.isEmpty()) {
      System.out.println(problem.replaceAll("\\s+", " "));
    }
    System.exit(problem.isEmpty() ? 0 : 1);
  }

  /** Returns a failure message, or prints the summary and returns an empty string. */
  private static String run(Path folder, Pattern wanted, Map<String, String> settings)
      throws Exception {
    if (ToolProvider.getSystemJavaCompiler() == null) {
      return "The control scenarios need a Java compiler. Run the server with a JDK.";
    }
    List<Row> rows =
        Matrix.rows().stream().filter(row -> wanted.matcher(row.title()).find()).toList();
    if (rows.isEmpty()) {
      return "No scenario title matches '" + wanted + "'. Check --rows.";
    }
    Path work = Files.createDirectories(folder.resolve("work"));
    Address address = address(settings);
    LeakScan scan = new LeakScan(folder, address == null ? null : address.resolvePassword());
    List<Matrix.Outcome> outcomes;
    try (ScratchServer server = address == null ? null : new ScratchServer(address, false)) {
      // Clean up even if the operator cancels the run.
      Thread cleaner = new Thread(() -> clean(server, work), "contract-cleaner");
      Runtime.getRuntime().addShutdownHook(cleaner);
      outcomes = new Matrix(server, false).run(rows, work, System.out::println);
      Report.write(outcomes, Versions.detect(server), folder);
    }
    String leaked = scan.problem();
    if (!leaked.isEmpty()) {
      return leaked;
    }
    long left = count(outcomes, Verdict.NOT_RUN);
    long matched = count(outcomes, Verdict.MATCH);
    String result =
        matched
            + " of "
            + outcomes.size()
            + " scenarios passed"
            + (left == 0 ? "" : ", " + left + " skipped")
            + ". Report: "
            + folder.resolve("matrix.tsv");
    if (matched == 0 || matched + left < outcomes.size()) {
      return result;
    }
    System.out.println(result);
    return "";
  }

  private static long count(List<Matrix.Outcome> outcomes, Verdict verdict) {
    return outcomes.stream().filter(outcome -> outcome.verdict() == verdict).count();
  }

  /** Returns the PostgreSQL address, or null if none is configured. */
  private static Address address(Map<String, String> settings) {
    if (!settings.containsKey(SETTING + "host")) {
      return null;
    }
    return new Address(
        settings.get(SETTING + "host"),
        Integer.parseInt(settings.getOrDefault(SETTING + "port", "5432")),
        settings.getOrDefault(SETTING + "database", ""),
        settings.getOrDefault(SETTING + "user", ""),
        SecretReference.parse("password", settings.getOrDefault(SETTING + "password", "")),
        "stillpoint",
        settings.getOrDefault(SETTING + "sslMode", "prefer"),
        settings.getOrDefault(SETTING + "sslRootCertificate", ""));
  }

  /** Removes the client processes, scratch databases and working files. */
  private static void clean(ScratchServer server, Path work) {
    ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
    try {
      if (server != null) {
        server.close();
      }
      try (Stream<Path> files = Files.walk(work)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    } catch (IOException | SQLException e) {
      System.out.println("Cannot remove all scratch data: " + e.getMessage());
    }
  }
}
