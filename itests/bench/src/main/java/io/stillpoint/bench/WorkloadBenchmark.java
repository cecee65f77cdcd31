package io.stillpoint.bench;

import io.stillpoint.bench.load.BenchTable;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.server.ServerProcess;
import io.stillpoint.bench.server.SyncCounter;
import io.stillpoint.bench.workload.Backend;
import io.stillpoint.bench.workload.Chart;
import io.stillpoint.bench.workload.Deployment;
import io.stillpoint.bench.workload.Figures;
import io.stillpoint.bench.workload.ResultTables;
import io.stillpoint.bench.workload.Results;
import io.stillpoint.bench.workload.Scenario;
import io.stillpoint.bench.workload.Targets;
import io.stillpoint.bench.workload.Workload;
import io.stillpoint.bench.workload.WorkloadOptions;
import io.stillpoint.bench.workload.WorkloadRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.util.EnumSet;
import java.util.Optional;

/** Measures common requests on every backend and on dynoxide, one server at a time. */
record WorkloadBenchmark(WorkloadOptions options, Report report) {
  private static final int TRACED_PUTS = 50;

  void run() throws Exception {
    Results results = new Results();
    if (options.results != null && Files.exists(options.results)) {
      results.read(options.results);
    }
    for (Backend backend : options.backends()) {
      try (Deployment deployment = new Deployment(backend, options)) {
        report.heading("workloads: starting and loading %s", backend);
        measure(backend, deployment, results);
      } catch (IOException e) {
        // The remaining backends are still worth measuring.
        report.line("failed: %s", e);
        report.record(backend + " did not complete", false);
      }
    }
    report.heading("%s", new ResultTables(results).format());
    new Targets(results, report::record).evaluate();
    Optional<String> chart = Chart.draw(results);
    if (chart.isPresent()) {
      report.line("Chart: %s", Files.writeString(options.chart, chart.get()));
    }
  }

  private void measure(Backend backend, Deployment deployment, Results results) throws Exception {
    ServerProcess server = deployment.start();
    boolean measuresCold =
        backend != Backend.DYNOXIDE
            && options.workloads.contains(Workload.PUT)
            && options.connections.contains(Scenario.STANDARD_CONNECTIONS);
    double afterStart = 0;
    if (measuresCold) {
      server = deployment.restart();
      afterStart = new WorkloadRunner(server, options).coldPutRate();
    }
    double warm = measureWarm(backend, deployment, server, results);
    if (measuresCold) {
      report.line("puts in the first ten seconds after a start: %,.0f/s", afterStart);
      report.evaluate(
          Goal.atLeast("First ten seconds after a start on " + backend, "warm", 0.5),
          afterStart / warm);
      if (EnumSet.range(Backend.SQLITE, Backend.CASSANDRA).contains(backend)) {
        deployment.updateBundle(server);
        double afterUpdate = new WorkloadRunner(server, options).coldPutRate();
        report.line(
            "puts in the first ten seconds after a bundle update: %,.0f/s, %.2fx warm",
            afterUpdate, afterUpdate / warm);
      }
    }
  }

  /** Measures the workloads, and returns the rate of puts on the standard number of connections. */
  private double measureWarm(
      Backend backend, Deployment deployment, ServerProcess server, Results results)
      throws Exception {
    double puts = 0;
    if (backend == Backend.SQLITE || backend == Backend.DYNOXIDE) {
      report.line(
          "%s",
          SyncCounter.countDuring(
              server, TRACED_PUTS, sort -> BenchTable.put(server.client(), 0, sort)));
    }
    WorkloadRunner runner = new WorkloadRunner(server, options);
    if (backend != Backend.DYNOXIDE) { // A native program, whose caches the load has filled.
      report.line("warming up process %d at %s", server.pid(), server.client().endpoint());
      runner.warmUp();
      // After a checkpoint PostgreSQL reuses its WAL files. Creating one stalls all commits.
      deployment.settle();
    }
    for (int connections : options.connections) {
      Scenario scenario = options.scenario(backend, connections);
      report.line("%s:", scenario);
      for (Workload workload : options.workloads) {
        Figures measured = runner.measure(workload, connections);
        report.line("  %-27s %s", workload.title(), measured);
        results.put(scenario, workload, measured);
        if (workload == Workload.PUT && connections == Scenario.STANDARD_CONNECTIONS) {
          puts = measured.rate();
        }
        if (options.results != null) {
          results.write(options.results);
        }
      }
    }
    return puts;
  }
}
