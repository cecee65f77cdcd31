package io.stillpoint.engine.dynamodb.usage;

import io.stillpoint.engine.admin.Metric;
import io.stillpoint.engine.admin.RequestStatistics;
import io.stillpoint.engine.admin.Usage;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Totals the usage of one table, account or access key. Thread-safe. */
final class Counters {
  // The totals are in one array, so that it is easy to copy and compare. These are the positions.
  private static final int READ_HALF_UNITS = 0;
  private static final int WRITE_HALF_UNITS = 1;
  private static final int MICROS = 2;

  /** The first of the totals for each {@link ThrottleReason}. */
  private static final int THROTTLES = 3;

  /** The first of the request counts for each latency bucket. */
  private static final int BUCKETS = THROTTLES + ThrottleReason.values().length;

  private static final int SIZE = BUCKETS + RequestStatistics.BUCKET_BOUNDS.size() + 1;

  private final LongAdder[] totals =
      Stream.generate(LongAdder::new).limit(SIZE).toArray(LongAdder[]::new);

  /** Stands in for these counters in the metrics; null if they have their own series. */
  private volatile @Nullable Counters overflow;

  // The totals at the last two rotations.
  private volatile long[] older = new long[SIZE];
  private long[] newer = older;
  private int idleRotations;

  Counters(@Nullable Counters overflow) {
    this.overflow = overflow;
  }

  void setOverflow(@Nullable Counters overflow) {
    this.overflow = overflow;
  }

  boolean hasOwnSeries() {
    return overflow == null;
  }

  /** Counts a completed request, given its position in {@link RequestStatistics#BUCKET_BOUNDS}. */
  void addRequest(int latencyBucket, long nanos) {
    add(BUCKETS + latencyBucket, 1);
    add(MICROS, nanos / 1000);
  }

  void addThrottle(ThrottleReason reason) {
    add(positionOf(reason), 1);
  }

  /** Counts consumed capacity, in halves of a capacity unit. */
  void addCapacity(boolean write, long halfUnits) {
    add(write ? WRITE_HALF_UNITS : READ_HALF_UNITS, halfUnits);
  }

  private void add(int position, long amount) {
    totals[position].add(amount);
    Counters sum = overflow;
    if (sum != null) {
      sum.add(position, amount);
    }
  }

  private static int positionOf(ThrottleReason reason) {
    return switch (reason) {
      case CAPACITY -> THROTTLES;
      case ACCOUNT -> THROTTLES + 1;
      case OVERLOAD -> THROTTLES + 2;
    };
  }

  private long[] read() {
    return Stream.of(totals).mapToLong(LongAdder::sum).toArray();
  }

  /** Advances the window of the rates, and returns for how many rotations nothing was counted. */
  synchronized int rotate() {
    older = newer;
    newer = read();
    idleRotations = Arrays.equals(older, newer) ? idleRotations + 1 : 0;
    return idleRotations;
  }

  /** Returns the time that requests took between the last two rotations. */
  synchronized long recentMicros() {
    return newer[MICROS] - older[MICROS];
  }

  /** Returns the rates since the rotation before the last one, which was {@code seconds} ago. */
  Usage.Traffic traffic(String account, String name, double seconds) {
    long[] start = older;
    double[] rates = new double[SIZE];
    Arrays.setAll(rates, i -> (totals[i].sum() - start[i]) / seconds);
    return new Usage.Traffic(
        account,
        name,
        Arrays.stream(rates, BUCKETS, SIZE).sum(),
        rates[READ_HALF_UNITS] / 2,
        rates[WRITE_HALF_UNITS] / 2,
        Arrays.stream(rates, THROTTLES, BUCKETS).sum(),
        rates[MICROS] / 1e6);
  }

  /** Returns the counters as metrics whose names begin with {@code table} or {@code account}. */
  Stream<Metric> metrics(String prefix, Map<String, String> labels) {
    long[] now = read();
    Stream.Builder<Metric> metrics = Stream.builder();
    metrics.add(
        new Metric(
            prefix + "_requests_total",
            "Completed requests, including failed ones",
            labels,
            (double) Arrays.stream(now, BUCKETS, SIZE).sum()));
    metrics.add(
        new Metric(
            prefix + "_read_units_total",
            "Consumed read capacity",
            labels,
            now[READ_HALF_UNITS] / 2.0));
    metrics.add(
        new Metric(
            prefix + "_write_units_total",
            "Consumed write capacity",
            labels,
            now[WRITE_HALF_UNITS] / 2.0));
    for (ThrottleReason reason : ThrottleReason.values()) {
      Map<String, String> withReason = new HashMap<>(labels);
      withReason.put("reason", reason.label());
      metrics.add(
          new Metric(
              prefix + "_throttles_total",
              "Refusals by a quota or by overload",
              withReason,
              (double) now[positionOf(reason)]));
    }
    return metrics.build();
  }

  Usage.Histogram latencies(String prefix, Map<String, String> labels) {
    long[] now = read();
    return new Usage.Histogram(
        prefix + "_request_duration_seconds",
        labels,
        Arrays.stream(now, BUCKETS, SIZE).boxed().toList(),
        now[MICROS] / 1e6);
  }
}
