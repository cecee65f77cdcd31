package io.stillpoint.bench.baseline;

import io.stillpoint.bench.measure.Contender;
import io.stillpoint.bench.measure.Contender.Measurement;
import io.stillpoint.support.concurrent.Threads;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** Runs a loop on several threads and measures their combined rate. */
final class ParallelLoops {
  interface Loop {
    /** Runs until a {@link System#nanoTime} value and returns the number of operations. */
    long run(SplittableRandom random, long endNanos) throws Exception;
  }

  private ParallelLoops() {}

  static Contender.TimedWorkload of(int threads, Loop loop) {
    return time -> {
      long start = System.nanoTime();
      List<FutureTask<Long>> tasks = new ArrayList<>();
      for (int i = 0; i < threads; i++) {
        SplittableRandom random = new SplittableRandom(i);
        tasks.add(new FutureTask<>(() -> loop.run(random, start + time.toNanos())));
        Threads.start("baseline-loop-" + i, tasks.get(i));
      }
      long count = 0;
      for (FutureTask<Long> task : tasks) {
        count += task.get(time.plusMinutes(1).toSeconds(), TimeUnit.SECONDS);
      }
      return Measurement.rate(count, start);
    };
  }
}
