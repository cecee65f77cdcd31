package io.stillpoint.bench;

import io.stillpoint.bench.lease.LeaseMicrobenchmark;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.measure.Samples;
import java.util.ArrayList;
import java.util.List;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.results.BenchmarkResult;
import org.openjdk.jmh.results.IterationResult;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.Options;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;

/** Runs {@link LeaseMicrobenchmark} under JMH and compares the results with the goal. */
final class LeaseBenchmark {
  private static final double GOAL_NANOS = 200;

  private LeaseBenchmark() {}

  static void run(Report report) throws RunnerException {
    report.heading("lease: acquire and release, JMH average time, 2 forks of 5 iterations");
    Options options =
        new OptionsBuilder()
            .include(LeaseMicrobenchmark.class.getName())
            .forks(2)
            .warmupIterations(3)
            .warmupTime(TimeValue.seconds(1))
            .measurementIterations(5)
            .measurementTime(TimeValue.seconds(1))
            .verbosity(VerboseMode.SILENT)
            .shouldFailOnError(true)
            .build();
    for (RunResult result : new Runner(options).run()) {
      BenchmarkParams params = result.getParams();
      String threads = params.getThreads() == 1 ? "1 thread" : params.getThreads() + " threads";
      List<Double> nanos = new ArrayList<>();
      for (BenchmarkResult fork : result.getBenchmarkResults()) {
        for (IterationResult iteration : fork.getIterationResults()) {
          nanos.add(iteration.getPrimaryResult().getScore());
        }
      }
      report.evaluate(
          Goal.atMost("Directory lease, " + threads, "ns", GOAL_NANOS), new Samples(nanos));
    }
  }
}
