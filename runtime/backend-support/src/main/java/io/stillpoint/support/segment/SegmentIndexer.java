package io.stillpoint.support.segment;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.support.concurrent.Threads;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads segments through a space's segment index, and builds that index when a scan first needs it.
 *
 * <p>The index orders entries by <em>bucket</em>, the first byte of the segment hash, and then by
 * key. Merging a segment's buckets gives the same page as filtering the whole space, so the index
 * may appear or disappear between two pages. Thread-safe, and no method blocks.
 */
public final class SegmentIndexer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SegmentIndexer.class);

  /** A scan with fewer segments filters the whole space, which costs less than keeping an index. */
  private static final int MIN_SEGMENTS = 5;

  /**
   * How long reads wait for a new index. For a small table, building it is faster than filtering
   * the whole space for each segment.
   */
  private static final Duration MAX_BUILD_WAIT = Duration.ofSeconds(5);

  private static final Duration RETRY_DELAY = Duration.ofMinutes(1);

  /** Creates a backend's segment indexes. */
  public interface Builder {
    /**
     * Creates or completes a space's index without holding up writers. Blocks, but must end when
     * the instance is aborted. May do nothing if the space is gone or another server is at work.
     */
    void build(TableId table, int space);
  }

  private record Target(TableId table, int space) {}

  private final String instance;
  private final Builder builder;
  private final ScheduledThreadPoolExecutor worker;
  private final ScheduledThreadPoolExecutor timer;

  /** The unfinished and recently failed builds. Each future completes when reads stop waiting. */
  private final Map<Target, CompletableFuture<Void>> builds = new ConcurrentHashMap<>();

  /** Creates an indexer that runs one build at a time. The caller must close it. */
  public SegmentIndexer(String instance, Builder builder) {
    this.instance = instance;
    this.builder = builder;
    worker = Threads.elasticScheduler("stillpoint-segment-index-" + instance, 1);
    timer = Threads.elasticScheduler("stillpoint-segment-timer-" + instance, 1);
  }

  /** Returns the bucket of an unsigned segment hash, from 0 to 255. */
  public static int bucket(long hash) {
    return (int) (hash >>> 24);
  }

  /** Returns the buckets that can hold entries of a segment, in ascending order. */
  public static int[] buckets(KeyRange.Segment segment) {
    return IntStream.rangeClosed(bucket(segment.firstHash()), bucket(segment.endHash() - 1))
        .toArray();
  }

  /**
   * Reads a page of any range.
   *
   * @param indexed reads a segment through the index; yields empty unless the index is complete
   * @param plain reads the range without the index
   */
  public CompletionStage<Page> read(
      RangeRequest request,
      Deadline deadline,
      Supplier<CompletionStage<Optional<Page>>> indexed,
      Supplier<CompletionStage<Page>> plain) {
    KeyRange.Segment segment = request.range().segment();
    if (segment == null
        || segment.total() < MIN_SEGMENTS
        || (request.space() != Spaces.ITEMS && !Spaces.isIndex(request.space()))) {
      return plain.get();
    }
    Target target = new Target(request.table().table(), request.space());
    return indexed
        .get()
        .thenCompose(
            orElse(() ->
                awaitBuild(target, deadline)
                    .thenCompose(waited -> indexed.get())
                    .thenCompose(orElse(plain))));
  }

  private static Function<Optional<Page>, CompletionStage<Page>> orElse(
      Supplier<CompletionStage<Page>> alternative) {
    return page -> page.isEmpty() ? alternative.get() : Stages.completed(page.get());
  }

  /** Starts a build if there is none, and waits for at most half of the remaining time. */
  private CompletionStage<Void> awaitBuild(Target target, Deadline deadline) {
    CompletableFuture<Void> build = new CompletableFuture<>();
    CompletableFuture<Void> running = builds.putIfAbsent(target, build);
    try {
      if (running == null) {
        after(MAX_BUILD_WAIT.toNanos(), () -> build.complete(null));
        worker.execute(() -> build(target, build));
      }
      CompletableFuture<Void> wait = (running == null ? build : running).copy();
      if (!wait.isDone()) {
        after(deadline.remainingNanos() / 2, () -> wait.complete(null));
      }
      return wait;
    } catch (RejectedExecutionException closed) {
      build.complete(null);
      return build;
    }
  }

  private void build(Target target, CompletableFuture<Void> waiters) {
    try {
      builder.build(target.table(), target.space());
      builds.remove(target);
    } catch (RuntimeException e) {
      if (!timer.isShutdown()) {
        LOG.warn(
            "Instance {}: cannot build the segment index of table {}, so its parallel scans are"
                + " slow. A scan will try again after a minute: {}",
            instance,
            target.table(),
            e.getMessage());
        after(RETRY_DELAY.toNanos(), () -> builds.remove(target));
      }
    } finally {
      waiters.complete(null);
    }
  }

  private void after(long nanos, Runnable task) {
    var _ = timer.schedule(task, nanos, TimeUnit.NANOSECONDS);
  }

  /** Ends all waits. The threads exit once the builder has noticed the instance's abort. */
  @Override
  public void close() {
    timer.shutdown();
    worker.shutdown();
    builds.values().forEach(build -> build.complete(null));
  }
}
