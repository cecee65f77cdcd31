package io.stillpoint.tck.history.load;

/**
 * The size, rate and key distribution of a workload.
 *
 * @param seed determines each thread's operations, but not how the threads interleave
 * @param threads the number of client threads
 * @param operations the total number of requests
 * @param perSecond the maximum total request rate; 0 for no limit
 * @param partitions the number of hash keys; each transaction uses only one
 * @param ranges the number of range keys per hash key
 * @param hotFraction the fraction of operations, from 0 to 1, directed to the first partition
 */
public record LoadPlan(
    long seed,
    int threads,
    long operations,
    int perSecond,
    int partitions,
    int ranges,
    double hotFraction) {
  /** The system property that replays a run: {@code -Dstillpoint.seed=N}. */
  public static final String SEED = "stillpoint.seed";

  public LoadPlan {
    if (threads < 1 || partitions < 1 || ranges < 1 || ranges > 16 || perSecond < 0) {
      throw new IllegalArgumentException(
          "threads and partitions must be positive, ranges 1 to 16, and perSecond at least 0");
    }
  }

  /** Returns a 32-thread plan on 1,000 keys, with a new seed unless {@link #SEED} is set. */
  public static LoadPlan standard(long operations) {
    return new LoadPlan(Long.getLong(SEED, System.nanoTime()), 32, operations, 0, 250, 4, 0.05);
  }

  public LoadPlan withSeed(long newSeed) {
    return new LoadPlan(newSeed, threads, operations, perSecond, partitions, ranges, hotFraction);
  }

  public LoadPlan withThreads(int newThreads) {
    return new LoadPlan(seed, newThreads, operations, perSecond, partitions, ranges, hotFraction);
  }

  public LoadPlan withPerSecond(int newRate) {
    return new LoadPlan(seed, threads, operations, newRate, partitions, ranges, hotFraction);
  }
}
