package io.stillpoint.bench;

import io.stillpoint.bench.load.BenchTable;
import io.stillpoint.bench.load.SignedRequests;
import io.stillpoint.bench.load.Wrk;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.server.HeapProbe;
import io.stillpoint.bench.server.Scratch;
import io.stillpoint.bench.server.ServerProcess;
import io.stillpoint.bench.workload.Backend;
import io.stillpoint.bench.workload.Deployment;
import io.stillpoint.bench.workload.WorkloadOptions;
import io.stillpoint.support.concurrent.Threads;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** Measures how tables and accounts share an instance, and how it bears overload. */
record SharingBenchmark(Report report, Backend backend, ServerProcess server, Duration time) {
  /** Enough items for a full page. */
  private static final int PARTITIONS = 25;

  private static final int LIMIT = 64;

  static void run(WorkloadOptions options, Report report) throws Exception {
    options.workloads.clear();
    for (Backend backend : options.backends()) {
      if (backend != Backend.DYNOXIDE) {
        try (Deployment deployment = new Deployment(backend, options)) {
          report.heading("sharing: %s", backend);
          Duration time = options.durationOr(3);
          var benchmark = new SharingBenchmark(report, backend, deployment.start(), time);
          benchmark.scansAndNeighbor();
          benchmark.overload();
          benchmark.twoAccounts();
        }
      }
    }
  }

  private void scansAndNeighbor() throws Exception {
    BenchTable.load(server.client(), PARTITIONS);
    var _ =
        server
            .client()
            .call("PutItem", "{\"TableName\":\"indexed\",\"Item\":{" + BenchTable.key(0, 0) + "}}");
    measure("warm-up", "get", 8);
    Wrk.Result idle = measure("GetItem alone", "neighbor", 1);
    measure("warm-up", "scan", 2);
    Wrk.Result alone = start("32 scans alone", "scan", 32).get();
    Future<Wrk.Result> scans = start("32 scans beside GetItem", "scan", 32);
    Wrk.Result beside = start("GetItem beside 32 scans", "neighbor", 1).get();
    report.evaluate(
        Goal.atMost("Median GetItem beside scans on " + backend, "x idle", 8),
        beside.medianMillis() / idle.medianMillis());
    report.evaluate(
        Goal.atLeast("Scans beside GetItem on " + backend, "alone", 0.7),
        scans.get().perSecond() / alone.perSecond());
  }

  private void overload() throws Exception {
    measure("warm-up", "put", LIMIT);
    double peak = measure("puts on 64 connections", "put", LIMIT).perSecond();
    long before = HeapProbe.liveBytes(server.pid());
    double overloaded = start("puts on 640 connections", "put", 10 * LIMIT).get().perSecond();
    report.evaluate(Goal.atLeast("Overloaded puts on " + backend, "peak", 0.8), overloaded / peak);
    // The probe pauses the server, so it gets a run of its own.
    Future<Wrk.Result> flood = start("the same, for the heap probe", "put", 10 * LIMIT);
    TimeUnit.SECONDS.sleep(time.toSeconds());
    long during = HeapProbe.liveBytes(server.pid());
    flood.get();
    report.evaluateGrowth(
        Goal.atMost("Heap growth under overload on " + backend, "MB", 32), (during - before) / 1e6);
  }

  private void twoAccounts() throws Exception {
    try (Scratch folder = Scratch.create("sharing")) {
      String large = preparePuts("111111111111", folder.resolve("large"));
      String small = preparePuts("222222222222", folder.resolve("small"));
      measure("warm-up", small, 4);
      double alone = measure("4 connections alone", small, 4).perSecond();
      Future<Wrk.Result> others = start("128 connections beside 4", large, 128);
      double beside = start("4 connections beside 128", small, 4).get().perSecond();
      double share = beside / (beside + others.get().perSecond());
      report.record(
          "Small account on %s: %.2fx alone (goal 0.5) or %.2f of the total (goal 0.4)"
              .formatted(backend, beside / alone, share),
          beside / alone >= 0.5 || share >= 0.4);
    }
  }

  /** Creates an account with a table, and returns the operation that writes to it. */
  private String preparePuts(String account, Path file) throws Exception {
    SignedRequests requests =
        SignedRequests.withNewKey(server, List.of("key-" + account, "--account", account));
    requests.sendUntilAccepted("CreateTable", BenchTable.DEFINITION);
    requests.sendUntilAccepted("PutItem", BenchTable.putRequest(0, 0));
    requests.write(
        file,
        "PutItem",
        PARTITIONS * BenchTable.PER_PARTITION,
        i -> BenchTable.putRequest(i % PARTITIONS, i / PARTITIONS));
    return "@" + file;
  }

  /** Starts a run of twice the usual length, which includes the time that the server adapts. */
  private Future<Wrk.Result> start(String name, String operation, int connections) {
    var task = new FutureTask<>(() -> measure(name, operation, connections, time.multipliedBy(2)));
    Threads.start("wrk", task);
    return task;
  }

  private Wrk.Result measure(String name, String operation, int connections) throws Exception {
    return measure(name, operation, connections, time);
  }

  private Wrk.Result measure(String name, String operation, int connections, Duration duration)
      throws Exception {
    Wrk.Result result =
        new Wrk(server.client().endpoint(), operation, PARTITIONS)
            .run(duration, connections, Wrk.newRunId());
    report.line("%s: %s, %d failed", name, result, result.failed());
    if (result.succeeded() == 0) {
      throw new IOException("No request succeeded in time. Raise --duration.");
    }
    if (operation.equals("scan")) {
      // Lets the scans that wrk has abandoned finish before the next run.
      var _ = server.client().call("Scan", "{\"TableName\":\"bench\"}");
    }
    return result;
  }
}
