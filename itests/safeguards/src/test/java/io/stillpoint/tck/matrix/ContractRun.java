package io.stillpoint.tck.matrix;

import io.stillpoint.postgres.database.Address;
import io.stillpoint.support.config.SecretReference;
import io.stillpoint.tck.matrix.RowEvaluator.Verdict;
import io.stillpoint.tck.process.WorkerProcess;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * Runs the matrix as a separate program for {@code contract:run}.
 *
 * <p>The arguments are an output folder, which receives {@code matrix.tsv} and {@code matrix.md},
 * and a regular expression that selects rows. The settings of at most one instance of each backend
 * come from the environment, as in {@code STILLPOINT_CONTRACT_MONGODB_uri}. Rows run on SQLite and
 * on those backends. Prints one line per row and a summary. Exits with 0 if all rows that ran
 * passed, and 1 otherwise.
 */
public final class ContractRun {
  private static final CompletableFuture<Void> ENDED = new CompletableFuture<>();

  private ContractRun() {}

  private record Result(boolean passed, String summary) {
    static Result failed(String summary) {
      return new Result(false, summary);
    }
  }

  public static void main(String[] arguments) throws Exception {
    Result result;
    try {
      result = run(Path.of(arguments[0]), Pattern.compile(arguments[1]));
    } catch (SQLException e) {
      result = Result.failed("Cannot create scratch databases: " + e.getMessage());
    } catch (IOException | RuntimeException e) {
      result = Result.failed("The run did not finish: " + e);
    } finally {
      ENDED.complete(null);
    }
    System.out.println(result.summary().replaceAll("\\s+", " "));
    System.exit(result.passed() ? 0 : 1);
  }

  /** Returns the prefix of the environment variables with a backend's settings. */
  static String prefix(Store store) {
    return "STILLPOINT_CONTRACT_" + store.name() + "_";
  }

  private static Map<String, String> settings(Store store) {
    String prefix = prefix(store);
    return System.getenv().entrySet().stream()
        .filter(variable -> variable.getKey().startsWith(prefix))
        .collect(
            Collectors.toMap(
                variable -> variable.getKey().substring(prefix.length()), Map.Entry::getValue));
  }

  private static Result run(Path folder, Pattern wanted) throws Exception {
    Path work = Files.createDirectories(folder.resolve("work"));
    try (Databases databases = new Databases()) {
      // Clean up even if the operator cancels the run.
      Runtime.getRuntime()
          .addShutdownHook(new Thread(() -> clean(databases, work), "contract-cleaner"));
      if (ToolProvider.getSystemJavaCompiler() == null) {
        return Result.failed(
            "The control scenarios need a Java compiler. Run the server with a JDK.");
      }
      List<Row> rows =
          Matrix.rows().stream()
              .filter(row -> row.store() == Store.SQLITE || !settings(row.store()).isEmpty())
              .filter(row -> wanted.matcher(row.title()).find())
              .toList();
      if (rows.isEmpty()) {
        return Result.failed(
            "No scenario title matches '%s'. Titles have the form COORD-1/cas/SQLite. Check --rows, and name an instance of each backend other than SQLite."
                .formatted(wanted));
      }
      List<Store> stores = rows.stream().map(Row::store).distinct().toList();
      for (Store store : stores) {
        try {
          connect(store, databases);
        } catch (IOException | RuntimeException e) {
          return Result.failed(
              "Cannot create scratch databases on " + store.title() + ": " + e.getMessage());
        }
      }
      LeakScan scan = new LeakScan(folder, passwords(stores));
      List<Matrix.Outcome> outcomes =
          new Matrix(databases, false).run(rows, work, System.out::println);
      Report.write(outcomes, Versions.detect(databases), folder);
      return scan.problem().map(Result::failed).orElseGet(() -> summarize(outcomes, folder));
    }
  }

  private static void connect(Store store, Databases databases) throws IOException {
    switch (store) {
      case SQLITE -> {}
      case POSTGRES -> databases.addPostgres(new ScratchServer(address(settings(store)), false));
      case MONGODB, CASSANDRA -> databases.addGeneric(store, settings(store));
    }
  }

  private static List<String> passwords(List<Store> stores) throws IOException {
    List<String> passwords = new ArrayList<>();
    for (Store store : stores) {
      String password = password(settings(store)).resolve();
      if (password != null && !password.isEmpty()) {
        passwords.add(password);
      }
    }
    return passwords;
  }

  private static SecretReference password(Map<String, String> settings) {
    return SecretReference.parse("password", settings.getOrDefault("password", ""));
  }

  private static Result summarize(List<Matrix.Outcome> outcomes, Path folder) {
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
    return new Result(matched > 0 && matched + left == outcomes.size(), result);
  }

  private static long count(List<Matrix.Outcome> outcomes, Verdict verdict) {
    return outcomes.stream().filter(outcome -> outcome.verdict() == verdict).count();
  }

  private static Address address(Map<String, String> settings) {
    return new Address(
        settings.getOrDefault("host", "localhost"),
        Integer.parseInt(settings.getOrDefault("port", "5432")),
        settings.getOrDefault("database", ""),
        settings.getOrDefault("user", ""),
        password(settings),
        "stillpoint",
        settings.getOrDefault("sslMode", "prefer"),
        settings.getOrDefault("sslRootCertificate", ""));
  }

  /** Removes the client processes, scratch databases and working files. */
  private static void clean(Databases databases, Path work) {
    WorkerProcess.killAllForExit();
    // A canceled run writes files until it fails to start its next client.
    ENDED.completeOnTimeout(null, 15, TimeUnit.SECONDS).join();
    try {
      databases.close();
      try (Stream<Path> files = Files.walk(work)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
      // If the run could not begin, the corrected command can use the same folder.
      Files.delete(work.getParent());
    } catch (DirectoryNotEmptyException e) {
      // It has the report.
    } catch (IOException e) {
      System.out.println("Cannot remove all scratch data: " + e.getMessage());
    }
  }
}
