package io.stillpoint.bench;

import io.stillpoint.bench.server.Scratch;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Runs benchmarks by name. Exits with 0 if all goals are met, 1 if a goal is missed or a run fails,
 * and 2 on a usage error.
 */
@Command(name = "itests/bench/run")
public final class Main implements Callable<Integer> {
  private interface Benchmark {
    void run(Report report) throws Exception;
  }

  private final Map<String, Benchmark> benchmarks = new LinkedHashMap<>();

  @Parameters(paramLabel = "BENCHMARK", description = "A benchmark name, or 'all'.")
  private String name;

  private Main() {
    benchmarks.put("lease", LeaseBenchmark::run);
    benchmarks.put("start", StartupBenchmark::runServer);
    benchmarks.put("shell", StartupBenchmark::runShell);
    benchmarks.put("console", report -> new ConsoleBenchmark(report).run());
    benchmarks.put("get", report -> new RequestBenchmark("get", report).run());
    benchmarks.put("signed", SignedRequestBenchmark::run);
    benchmarks.put("query", report -> new RequestBenchmark("query", report).run());
    benchmarks.put("put", report -> new RequestBenchmark("put", report).run());
    benchmarks.put("floor", report -> new RequestBenchmark("put", report).runFloor());
    benchmarks.put("snapshot", SnapshotBenchmark::runOnSqlite);
    benchmarks.put("export", ExportMemoryBenchmark::runOnSqlite);
    benchmarks.put("partiql", PartiqlBenchmark::run);
    benchmarks.put("ttl", ExpiryBenchmark::runOnSqlite);
    benchmarks.put("postgres-ttl", ExpiryBenchmark::runOnPostgres);
    benchmarks.put("paced", PacedExportBenchmark::run);
    benchmarks.put("postgres-snapshot", SnapshotBenchmark::runOnPostgres);
    benchmarks.put("postgres-requests", PostgresRequestBenchmark::run);
    benchmarks.put("postgres-drop", DeferredDropBenchmark::run);
    benchmarks.put("postgres-export", ExportMemoryBenchmark::runOnPostgres);
    benchmarks.put("postgres-backup", BackupBenchmark::runSpeed);
    benchmarks.put("postgres-backup-heap", BackupBenchmark::runMemory);
    benchmarks.put("postgres-backup-paced", BackupBenchmark::runPaced);
    benchmarks.put("mongodb-requests", MongoRequestBenchmark::run);
    benchmarks.put("mongodb-snapshot", SnapshotBenchmark::runOnMongo);
    benchmarks.put("mongodb-export", ExportMemoryBenchmark::runOnMongo);
    benchmarks.put("cassandra-requests", CassandraRequestBenchmark::run);
    benchmarks.put("cassandra-scaling", report -> new CassandraScalingBenchmark(report).run());
    benchmarks.put("cassandra-export", ExportMemoryBenchmark::runOnCassandra);
    benchmarks.put("stream", ChangeLogBenchmark::runOnSqlite);
    benchmarks.put("postgres-stream", ChangeLogBenchmark::runOnPostgres);
    benchmarks.put("swap", SwapBenchmark::run);
    benchmarks.put("update", BundleUpdateBenchmark::run);
  }

  public static void main(String[] args) {
    System.exit(new CommandLine(new Main()).execute(args));
  }

  @Override
  public Integer call() throws Exception {
    if (name.equals("all")) {
      benchmarks.remove("floor"); // Included in "put".
    } else if (benchmarks.containsKey(name)) {
      benchmarks.keySet().retainAll(List.of(name));
    } else {
      System.err.println("Unknown benchmark. Use 'all' or one of " + benchmarks.keySet());
      return 2;
    }
    Report report = new Report(new PrintStream(System.out, true, StandardCharsets.UTF_8));
    report.heading(
        "%s; %d processors; Java %s; data on %s (%s); load average %s",
        LocalDate.now(ZoneOffset.UTC),
        Runtime.getRuntime().availableProcessors(),
        Runtime.version(),
        Scratch.root(),
        Files.getFileStore(Scratch.root()).type(),
        Files.readString(Path.of("/proc/loadavg")).split(" ", 2)[0]);
    for (Benchmark benchmark : benchmarks.values()) {
      benchmark.run(report);
    }
    return report.finish() ? 0 : 1;
  }
}
