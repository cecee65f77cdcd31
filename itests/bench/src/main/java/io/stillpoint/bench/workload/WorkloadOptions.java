package io.stillpoint.bench.workload;

import io.stillpoint.bench.load.BenchTable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The command-line options of the benchmarks. Picocli sets the fields. */
public final class WorkloadOptions {
  @Option(
      names = "--backends",
      split = ",",
      paramLabel = "NAME",
      description =
          "Any of ${COMPLETION-CANDIDATES}. Default: custom with --config, or the others.")
  @Nullable List<Backend> backends;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "An instance's file, named PID-NAME.cfg as in etc/. Its database must be empty.")
  @Nullable Path config;

  @Option(
      names = "--bundle",
      paramLabel = "JAR",
      description = "The backend for --config, unless the server ships it.")
  @Nullable Path bundle;

  @Option(
      names = "--workloads",
      split = ",",
      paramLabel = "NAME",
      description = "Any of ${COMPLETION-CANDIDATES}. Default: all.")
  public List<Workload> workloads = new ArrayList<>(List.of(Workload.values()));

  @Option(
      names = "--connections",
      split = ",",
      paramLabel = "N",
      description = "Connection counts to measure in turn on each server. Default: 32.")
  public List<Integer> connections = new ArrayList<>(List.of(Scenario.STANDARD_CONNECTIONS));

  @Option(
      names = "--items",
      paramLabel = "N",
      description = "Items per table, a multiple of 100. Default: ${DEFAULT-VALUE}.")
  int items = Scenario.STANDARD_ITEMS;

  @Option(
      names = "--duration",
      paramLabel = "SECONDS",
      description = "Time per measurement. Each benchmark has its own default.")
  @Nullable Integer seconds;

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      description = "Time of the warm-up. Each benchmark has its own default.")
  @Nullable Integer warmUpSeconds;

  @Option(
      names = "--delay",
      paramLabel = "MS",
      description =
          "Delay added to each round trip to the database; in 'workloads', only to PostgreSQL.")
  @Nullable Integer delayMillis;

  @Option(
      names = "--java-options",
      paramLabel = "OPTIONS",
      description = "Options for the server's JVM, such as -XX:StartFlightRecording.")
  String javaOptions = "";

  @Option(
      names = "--build",
      paramLabel = "FOLDER",
      description = "Measure another built source tree or unpacked archive.")
  public String build = "";

  @Option(
      names = "--results",
      paramLabel = "FILE",
      description = "Add the figures to this file, and report on all that it holds.")
  public @Nullable Path results;

  @Option(
      names = "--chart",
      paramLabel = "FILE",
      description = "Where to write the SVG chart. Default: itests/bench/target/workloads.svg.")
  public Path chart =
      Path.of(System.getProperty("stillpoint.root", ""), "itests/bench/target/workloads.svg");

  /** Returns the backends to measure, in order. */
  public List<Backend> backends() {
    if (backends != null) {
      return backends;
    }
    return config != null
        ? List.of(Backend.CUSTOM)
        : List.of(
            Backend.DYNOXIDE, Backend.SQLITE, Backend.POSTGRES, Backend.MONGODB, Backend.CASSANDRA);
  }

  /** Returns the backends without the server that they are compared with. */
  public List<Backend> ownBackends() {
    return backends().stream().filter(backend -> backend != Backend.DYNOXIDE).toList();
  }

  /** Returns the selected backends that a benchmark supports. There must be at least one. */
  public List<Backend> backendsAmong(Backend... supported) {
    List<Backend> selected = backends().stream().filter(List.of(supported)::contains).toList();
    if (selected.isEmpty()) {
      throw new IllegalArgumentException("--backends must include one of " + List.of(supported));
    }
    return selected;
  }

  public Duration durationOr(int defaultSeconds) {
    return Duration.ofSeconds(seconds == null ? defaultSeconds : seconds);
  }

  public Duration warmUpOr(int defaultSeconds) {
    return Duration.ofSeconds(warmUpSeconds == null ? defaultSeconds : warmUpSeconds);
  }

  public Duration delayOr(int defaultMillis) {
    return Duration.ofMillis(delayMillis == null ? defaultMillis : delayMillis);
  }

  /** Returns whether the custom backend is both described and selected, or neither. */
  public boolean isCustomBackendValid() {
    return backends().contains(Backend.CUSTOM)
        ? config != null
            && Files.isRegularFile(config)
            && (bundle == null || Files.isRegularFile(bundle))
        : config == null && bundle == null;
  }

  /** Returns whether all numbers are in range. */
  public boolean isValid() {
    return items > 0
        && items % BenchTable.PER_PARTITION == 0
        && (seconds == null || seconds > 0)
        && !delayOr(0).isNegative()
        && Collections.min(connections) > 0;
  }

  /** Returns the scenario for a backend, without the options that do not apply to it. */
  public Scenario scenario(Backend backend, int connectionCount) {
    return new Scenario(
        backend,
        backend == Backend.DYNOXIDE ? "" : build,
        backend == Backend.POSTGRES ? (int) delayOr(0).toMillis() : 0,
        items,
        connectionCount);
  }

  int partitions() {
    return items / BenchTable.PER_PARTITION;
  }
}
