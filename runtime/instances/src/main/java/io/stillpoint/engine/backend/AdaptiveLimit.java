package io.stillpoint.engine.backend;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Finds how many requests of one kind can run at once before they merely queue for processors,
 * disks or connections. There they would delay other tables; in the bulkhead they do not.
 *
 * <p>The limit applies only to sustained load. Every few seconds a <em>probe</em> lowers it to
 * measure the baseline latencies. Quick requests drop to two for one short round. That would idle a
 * distant database for long, so slower requests step down only while their latency falls too. After
 * each other round the limit shrinks or grows according to how much slower than their baselines the
 * requests and their neighbors were.
 *
 * <p>Times are in nanoseconds. Guarded by the {@link Bulkhead}.
 */
final class AdaptiveLimit {
  /** With only one request, the baseline would not include the wait for a group commit. */
  private static final int MIN = 2;

  /** Tried now and then, because a backend that groups requests is efficient only with many. */
  private static final int TRIAL = 16;

  private static final int PROBES_PER_TRIAL = 4;

  /** If each further request adds the same delay, this keeps two thirds of the best throughput. */
  private static final double MAX_SLOWDOWN = 3;

  private static final double MAX_NEIGHBOR_SLOWDOWN = 1.2;

  /** What each step of a probe keeps of the requests, and so at least of the throughput. */
  private static final double PROBE_STEP = 2.0 / 3;

  /** A step that cuts the latency to this fraction has mostly shortened a queue. */
  private static final double QUEUE_EVIDENCE = 0.85;

  /** Steps that together cut the latency to this fraction, as one cannot, reveal a long queue. */
  private static final double LONG_QUEUE_EVIDENCE = 0.55;

  private static final int MIN_SAMPLES = 4;
  private static final int ENOUGH_SAMPLES = 16;
  private static final long SHORT_ROUND = Duration.ofMillis(20).toNanos();
  private static final long LONG_ROUND = Duration.ofMillis(250).toNanos();
  private static final long PROBE_INTERVAL = Duration.ofSeconds(2).toNanos();

  /** The durations of finished requests. */
  record Timings(long count, long nanos, double logSum) {
    static final Timings NONE = new Timings(0, 0, 0);

    Timings plus(long duration) {
      return new Timings(count + 1, nanos + duration, logSum + Math.log1p((double) duration));
    }

    Timings minus(Timings part) {
      return new Timings(count - part.count, nanos - part.nanos, logSum - part.logSum);
    }

    /** Returns the geometric mean, which outliers hardly move, or 0 without requests. */
    double typical() {
      return count == 0 ? 0 : Math.exp(logSum / count);
    }
  }

  private enum Mode {
    /** The load is light, has no neighbors, or is stuck. */
    UNLIMITED,
    /** {@code probeLimit} applies, until the baselines are measured. */
    PROBING,
    /** {@code limit} applies, and each round adjusts it. */
    LIMITED
  }

  int running;
  private Mode mode = Mode.UNLIMITED;

  /** Whether the neighbors were so much quicker in the last round that they share no queue. */
  private boolean neighborsOvertake;

  private double limit = MIN;
  private int probeLimit = MIN;
  private int peakRunning;
  private double loadBeforeProbe;
  private double latencyBeforeProbe;
  private int probes;
  private double baseline;
  private double neighborBaseline;
  private double latency;
  private long lastDuration;
  private long shortestDuration = Long.MAX_VALUE;
  private long nextProbe;
  private long lastFinish;
  private long changed;
  private long roundStart;
  private Timings own = Timings.NONE;

  /** Null until a request that started under the present limit has finished. */
  private @Nullable Timings allBeforeRound;

  AdaptiveLimit(long now) {
    nextProbe = now;
  }

  boolean isReached() {
    return switch (mode) {
      case UNLIMITED -> false;
      case PROBING -> running >= probeLimit;
      case LIMITED -> running >= (int) limit;
    };
  }

  /** Lifts the limit for a while if its requests are stuck, for example on a locked key. */
  void liftIfStuck(long now) {
    if (isReached() && now - lastFinish > Math.max(LONG_ROUND, (long) (4 * latency))) {
      mode = Mode.UNLIMITED;
      nextProbe = now + 2 * PROBE_INTERVAL;
    }
  }

  /**
   * Records a finished request.
   *
   * @param all the instance's requests so far, including this one
   * @param neighbors the number of other accounts or tables that use the instance
   */
  void record(long start, long now, Timings all, int neighbors) {
    lastFinish = now;
    lastDuration = now - start;
    shortestDuration = Math.min(shortestDuration, lastDuration);
    if (allBeforeRound == null) {
      if (mode == Mode.UNLIMITED || start - changed >= 0) {
        allBeforeRound = all;
        own = Timings.NONE;
        roundStart = now;
        peakRunning = running;
      }
      return;
    }
    own = own.plus(now - start);
    peakRunning = Math.max(peakRunning, running);
    Timings others = all.minus(allBeforeRound).minus(own);
    // Grouped requests finish in bursts, so a round should span a request.
    long length =
        isConclusive(others)
            ? Math.min(LONG_ROUND, Math.max(SHORT_ROUND, own.nanos / own.count))
            : LONG_ROUND;
    if (own.count >= MIN_SAMPLES && now - roundStart >= length) {
      endRound(others, neighbors, now);
      allBeforeRound = null;
      changed = now;
    }
  }

  /** A delayed neighbor finishes few requests, so their absence proves nothing. */
  private boolean isConclusive(Timings others) {
    return mode != Mode.UNLIMITED
        && own.count >= ENOUGH_SAMPLES
        && (mode == Mode.PROBING
            || others.count >= ENOUGH_SAMPLES
            || own.typical() > MAX_SLOWDOWN * baseline);
  }

  private void endRound(Timings others, int neighbors, long now) {
    boolean latencyFell = own.typical() < QUEUE_EVIDENCE * latency;
    latency = own.typical();
    neighborsOvertake = others.count > 0 && others.typical() < latency / 2;
    double load = (double) own.nanos / (now - roundStart);
    boolean probeIsDue = now - nextProbe >= 0;
    if (load < 1 || mode == Mode.UNLIMITED) {
      mode = load > MIN && others.count > 0 && probeIsDue ? Mode.LIMITED : Mode.UNLIMITED;
    } else if (mode == Mode.LIMITED) {
      adjust(others, neighbors, load, now);
    } else if (probeLimit > MIN && (latencyFell || delaysNeighbors())) {
      stepDown(probeLimit);
    } else {
      endProbe(others, now);
    }
    if (mode == Mode.LIMITED && now - nextProbe >= 0) {
      mode = Mode.PROBING;
      loadBeforeProbe = Math.min(load, peakRunning);
      latencyBeforeProbe = latency;
      stepDown(peakRunning);
    }
  }

  /** Sets the limit of a probe's next round. */
  private void stepDown(int from) {
    boolean known = baseline > 0;
    boolean quick = latency < SHORT_ROUND || (known && baseline < SHORT_ROUND);
    double kept = known ? Math.min(PROBE_STEP, baseline / latency) : PROBE_STEP;
    probeLimit = quick || delaysNeighbors() ? MIN : Math.max(MIN, (int) (kept * from));
  }

  /** Returns whether neighbors wait in a long queue, whose end small steps would find too late. */
  private boolean delaysNeighbors() {
    boolean sharedQueueGrew = !neighborsOvertake && lastDuration > MAX_SLOWDOWN * shortestDuration;
    return baseline == 0 && (sharedQueueGrew || latency < LONG_QUEUE_EVIDENCE * latencyBeforeProbe);
  }

  private void endProbe(Timings others, long now) {
    updateBaselines(others);
    mode = Mode.LIMITED;
    nextProbe = now + Math.max(PROBE_INTERVAL, 10 * (now - roundStart));
    // Resume with as many requests as ran without queuing. Growing back would take seconds.
    limit = Math.max(limit, loadBeforeProbe * Math.min(1, baseline / latencyBeforeProbe));
    // With long requests, a first trial would delay the neighbors' relief by seconds.
    if (probes++ % PROBES_PER_TRIAL == 0 && (probes > 1 || now - roundStart < LONG_ROUND)) {
      limit = Math.max(limit, TRIAL);
    }
  }

  private void adjust(Timings others, int neighbors, double load, long now) {
    if ((int) limit == MIN) {
      updateBaselines(others);
    }
    double step = Math.max(1 / 1.5, Math.min(excess(others, neighbors, now), 4));
    limit = Math.max(MIN, Math.min(limit / step, Math.max(TRIAL, 2 * load)));
  }

  private void updateBaselines(Timings others) {
    baseline = blend(baseline, latency);
    neighborBaseline = blend(neighborBaseline, others.typical());
  }

  /** Returns the factor by which the limit is too high. */
  private double excess(Timings others, int neighbors, long now) {
    double slowdown = latency / baseline;
    // A longer latency is acceptable as far as more throughput pays for it.
    double acceptable = Math.min(MAX_SLOWDOWN, 1.1 * Math.pow(limit / MIN, 0.4));
    // The exponent is above 1 because a lower limit also lowers what is acceptable.
    double excess = Math.pow(slowdown / acceptable, 1.5);
    if (others.count < MIN_SAMPLES || neighborBaseline == 0) {
      return excess;
    }
    // Neighbors that always wait for a request lose throughput, so less is acceptable.
    double neighborLoad = (double) others.nanos / (now - roundStart);
    double harm = Math.min(slowdown, others.typical() / neighborBaseline) / MAX_NEIGHBOR_SLOWDOWN;
    // Only who uses more than the average neighbor, or has much longer requests, gives way.
    double weight =
        Math.max((double) own.nanos * neighbors / others.nanos, latency / (2 * others.typical()));
    return Math.min(weight, Math.max(excess, Math.min(harm, neighborLoad)));
  }

  /** Averages two measurements, of which either may be missing (0). */
  private static double blend(double earlier, double later) {
    return earlier == 0 || later == 0 ? earlier + later : Math.sqrt(earlier * later);
  }
}
