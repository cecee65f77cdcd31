package io.stillpoint.engine.dynamodb.quota;

import io.github.bucket4j.Bandwidth;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.TokensInheritanceStrategy;
import io.stillpoint.engine.time.BucketClock;
import io.stillpoint.engine.time.EngineClock;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Enforces this server's share of one rate with a token bucket. Thread-safe.
 *
 * <p>The cost of a request is known only afterward, so any positive balance admits it, and the
 * balance can become negative. A request that is larger than the bucket therefore succeeds too.
 */
final class RateLimit {
  /** Fine enough for a small share of a rate of 1. */
  private static final int TOKENS_PER_UNIT = 1000;

  /** Bucket4j adds at most one token per nanosecond. */
  static final long MAX_RATE = 1_000_000;

  /** Added to every demand, so that an idle server keeps a small share. */
  private static final double BASE_DEMAND = 0.01;

  /**
   * What a server tells the others about a limit.
   *
   * @param demand the part of the whole rate that the server has recently wanted, from 0 to 1
   * @param fill how full its bucket is, from 0 to 1
   */
  record Report(double demand, double fill) {}

  private final EngineClock clock;
  private final Bucket bucket;
  private long rate;
  private int burstSeconds;

  /** The servers that use the limit, including this one. */
  private int servers;

  /** This server's part of the rate, from 0 to 1. */
  private double share;

  /** A moving average of what {@link Report#demand} describes. */
  private double demand = 0.5;

  // The use since the last report.
  private long since;
  private double taken;
  private boolean refused;

  /**
   * Creates a limit whose bucket is no fuller than any other server's, so that a server that joins
   * does not bring a new burst.
   *
   * @param rate the units per second of all servers together
   */
  RateLimit(EngineClock clock, long rate, int burstSeconds, List<Report> others) {
    this.clock = clock;
    this.rate = rate;
    this.burstSeconds = burstSeconds;
    since = clock.nanoTime();
    computeShare(others);
    bucket =
        Bucket.builder()
            .withCustomTimePrecision(new BucketClock(clock))
            .addLimit(bandwidth(lowestFill(others)))
            .build();
  }

  /** Follows a change of the table or the settings. */
  synchronized RateLimit resize(long newRate, int newBurstSeconds) {
    if (newRate != rate || newBurstSeconds != burstSeconds) {
      rate = newRate;
      burstSeconds = newBurstSeconds;
      reconfigure();
    }
    return this;
  }

  /** Returns whether a request may start. */
  synchronized boolean admits() {
    boolean admitted = bucket.getAvailableTokens() > 0;
    refused |= !admitted;
    return admitted;
  }

  /** Takes units, or returns them if the amount is negative. */
  synchronized void take(double units) {
    long tokens = Math.round(units * TOKENS_PER_UNIT);
    taken += units;
    if (tokens > 0) {
      bucket.consumeIgnoringRateLimits(tokens);
    } else if (tokens < 0) {
      bucket.addTokens(-tokens);
    }
  }

  /** Ends a period of measurement. Returns null if the limit is as good as new. */
  synchronized @Nullable Report report() {
    long now = clock.nanoTime();
    double allowed = rate * (Math.max(1, now - since) / 1e9);
    // What refused requests would have cost is unknown, so a refusal claims the whole rate.
    double wanted = refused ? 1 : Math.max(0, Math.min(1, taken / allowed));
    double fill = Math.max(0, (double) bucket.getAvailableTokens() / capacity());
    demand = (demand + wanted) / 2;
    since = now;
    taken = 0;
    refused = false;
    return wanted == 0 && fill >= 1 ? null : new Report(demand, fill);
  }

  /** Divides the rate by demand, and the burst equally, among the servers that use the limit. */
  synchronized void shareWith(List<Report> others) {
    boolean staysAlone = servers == 1 && others.isEmpty();
    if (staysAlone) {
      return;
    }
    boolean moreServers = others.size() + 1 > servers;
    computeShare(others);
    reconfigure();
    // This server may have created its bucket before it knew of the others.
    long excess = bucket.getAvailableTokens() - Math.round(lowestFill(others) * capacity());
    if (moreServers && excess > 0) {
      bucket.consumeIgnoringRateLimits(excess);
    }
  }

  private static double lowestFill(List<Report> reports) {
    return reports.stream().mapToDouble(Report::fill).min().orElse(1);
  }

  private void computeShare(List<Report> others) {
    servers = others.size() + 1;
    double total = demand + others.stream().mapToDouble(Report::demand).sum();
    share = (demand + BASE_DEMAND) / (total + servers * BASE_DEMAND);
  }

  private void reconfigure() {
    // A debt does not grow with the bucket, so that a higher rate pays it off sooner.
    bucket.replaceConfiguration(
        BucketConfiguration.builder().addLimit(bandwidth(1)).build(),
        bucket.getAvailableTokens() < 0
            ? TokensInheritanceStrategy.AS_IS
            : TokensInheritanceStrategy.PROPORTIONALLY);
  }

  private Bandwidth bandwidth(double fill) {
    return Bandwidth.builder()
        .capacity(capacity())
        .refillGreedy(
            Math.max(1, Math.round(share * rate * TOKENS_PER_UNIT)), Duration.ofSeconds(1))
        .initialTokens(Math.max(1, Math.round(fill * capacity())))
        .build();
  }

  private long capacity() {
    return Math.max(1, rate * burstSeconds * TOKENS_PER_UNIT / servers);
  }
}
