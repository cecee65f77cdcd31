package io.stillpoint.bench.workload;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.bench.load.Wrk;
import io.stillpoint.bench.server.ServerProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Runs workloads against one loaded server. */
public record WorkloadRunner(ServerProcess server, WorkloadOptions options) {
  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(2);
  private static final long POLL_MILLIS = 100;
  private static final Duration COLD_RUN = Duration.ofSeconds(10);

  /**
   * Alternates between the workloads every second, so that the JIT compiler sees all of them early
   * and need not recompile during a measurement.
   */
  public void warmUp() throws IOException, InterruptedException {
    for (int second = 0; second < options.warmUpOr(63).toSeconds(); second++) {
      wrk(options.workloads.get(second % options.workloads.size()))
          .run(Duration.ofSeconds(1), Scenario.STANDARD_CONNECTIONS, Wrk.newRunId());
    }
  }

  /** Returns the rate of puts during the next ten seconds. */
  public double coldPutRate() throws IOException, InterruptedException {
    return wrk(Workload.PUT).run(COLD_RUN).perSecond();
  }

  /**
   * Measures a workload and verifies its effects.
   *
   * @throws IOException if the server acknowledged work that it did not do
   */
  public Figures measure(Workload workload, int connections)
      throws IOException, InterruptedException {
    String runId = Wrk.newRunId();
    WorkloadVerifier verifier = new WorkloadVerifier(server.client(), workload, runId);
    awaitIdle();
    verifier.prepare();
    Duration cpuBefore = server.cpuTime();
    Wrk.Result run = wrk(workload).run(options.durationOr(3), connections, runId);
    Duration cpu = server.cpuTime().minus(cpuBefore);
    verifier.verify(run);
    return new Figures(
        run.perSecond(),
        run.medianMillis(),
        run.p99Millis(),
        run.failed(),
        cpu.toNanos() / 1e3 / Math.max(1, run.succeeded()),
        server.residentMegabytes());
  }

  /** Waits briefly for the requests and compilations that the previous run left behind. */
  private void awaitIdle() throws InterruptedException {
    Deadline deadline = Deadline.after(IDLE_TIMEOUT);
    Duration before;
    do {
      before = server.cpuTime();
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    } while (server.cpuTime().minus(before).toMillis() > POLL_MILLIS / 10 && !deadline.hasPassed());
  }

  private Wrk wrk(Workload workload) {
    return new Wrk(server.client().endpoint(), workload.toString(), options.partitions());
  }
}
