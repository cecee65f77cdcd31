package io.stillpoint.support.concurrent;

import io.stillpoint.api.storage.Deadline;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Groups concurrent requests so that they share one database round trip.
 *
 * <p>A limited number of groups can be in flight for each group key. The first starts immediately,
 * so batching adds no latency on an idle system. A further one starts once as many requests are
 * queued as recent groups had, up to six, or after at most 100 ms. A few clients therefore run in
 * parallel, and many clients form large groups. A group takes up to 64 requests or about 1 MiB. A
 * {@link Policy} can ask for larger groups. Requests with different group keys never wait for each
 * other. Thread-safe.
 *
 * @param <R> the request type
 */
public final class RequestBatcher<R extends RequestBatcher.Request> {
  /** A request that completes once. Implementations must ignore later attempts to complete it. */
  public interface Request {
    /** Returns a key that is equal for requests that may share a group, such as their table. */
    Object groupKey();

    /**
     * Returns a key that is equal for requests that must not share a group, such as the row they
     * write.
     */
    Object conflictKey();

    /** Returns the estimated number of bytes sent or received. */
    long bytes();

    /** Returns the time after which the request is no longer started. */
    Deadline deadline();

    /** Completes the request as not executed, because its deadline expired in the queue. */
    void expire();

    /** Completes the request with an unexpected failure. */
    void fail(Throwable cause);
  }

  /**
   * Shapes the groups under load.
   *
   * @param maxGroupSize the most requests in a group
   * @param furtherGroupSize the queued requests that start a further group, once recent groups have
   *     had six or more
   * @param patience how long the latest group must have run before a smaller one starts beside it
   */
  public record Policy(int maxGroupSize, int furtherGroupSize, Duration patience) {}

  /** A group takes no further requests once their {@link Request#bytes} reach this total. */
  public static final long MAX_GROUP_BYTES = 1 << 20;

  /** A group of this size is normally worth a round trip of its own. */
  private static final int EFFICIENT_GROUP_SIZE = 6;

  private static final Policy DEFAULT_POLICY = new Policy(64, EFFICIENT_GROUP_SIZE, Duration.ZERO);

  /** The weight of the latest group in the moving average of group sizes. */
  private static final double AVERAGE_WEIGHT = 0.125;

  /** The state of one group key. It exists only while a group is in flight. */
  private static final class RequestQueue<R> {
    private final Deque<R> waiting = new ArrayDeque<>();
    private int inFlight;

    /** When the latest group counts as slow. */
    private Deadline slow = Deadline.after(Duration.ZERO);
  }

  private final int maxInFlight;
  private final Policy policy;
  private final Function<R, Object> groupKey;
  private final Executor executor;
  private final Consumer<List<R>> handler;
  private final Map<Object, RequestQueue<R>> queues = new HashMap<>();
  private final ExpiryTimer timer = new ExpiryTimer(this::checkQueues);
  private double averageGroupSize = 1;

  /**
   * Creates a batcher.
   *
   * @param maxInFlight the number of concurrent groups per group key; a higher limit gives smaller
   *     groups
   * @param executor runs each task without queuing it; owned by the caller
   * @param handler executes a group and completes each request, possibly later; if it throws, all
   *     the group's requests fail
   */
  public RequestBatcher(int maxInFlight, Executor executor, Consumer<List<R>> handler) {
    this(maxInFlight, DEFAULT_POLICY, executor, handler);
  }

  /** Creates a batcher for groups whose fixed cost calls for another policy. */
  public RequestBatcher(
      int maxInFlight, Policy policy, Executor executor, Consumer<List<R>> handler) {
    this(maxInFlight, policy, Request::groupKey, executor, handler);
  }

  private RequestBatcher(
      int maxInFlight,
      Policy policy,
      Function<R, Object> groupKey,
      Executor executor,
      Consumer<List<R>> handler) {
    this.groupKey = groupKey;
    this.maxInFlight = maxInFlight;
    this.policy = policy;
    this.executor = executor;
    this.handler = handler;
  }

  /** Creates a batcher that groups requests whatever their group keys are. */
  public static <R extends Request> RequestBatcher<R> mixing(
      int maxInFlight, Executor executor, Consumer<List<R>> handler) {
    Object oneKey = new Object();
    return new RequestBatcher<>(maxInFlight, DEFAULT_POLICY, request -> oneKey, executor, handler);
  }

  /** Submits a request to run on the executor. Does not block. */
  public void submit(R request) {
    List<R> expired = new ArrayList<>();
    drainAsync(enqueue(request, expired));
    expired.forEach(Request::expire);
  }

  /** Returns whether a group key has no group in flight, while at least so many other keys do. */
  public synchronized boolean isIdleBeside(Object key, int otherKeys) {
    return queues.size() >= otherKeys && !queues.containsKey(key);
  }

  /** Returns whether any group is in flight. */
  public synchronized boolean isBusy() {
    return !queues.isEmpty();
  }

  private void drainAsync(List<R> first) {
    List<R> group = first;
    while (!group.isEmpty()) {
      List<R> submitted = group;
      try {
        executor.execute(() -> drain(submitted));
        return;
      } catch (RuntimeException | Error e) {
        // No thread is available. Fail this group and try the next, so that the queue does not
        // stall.
        submitted.forEach(request -> request.fail(e));
        group = nextGroup(groupKey.apply(submitted.get(0)));
      }
    }
  }

  /** Executes a group, then further groups until the queue is empty. */
  private void drain(List<R> first) {
    List<R> group = first;
    while (!group.isEmpty()) {
      execute(group);
      group = nextGroup(groupKey.apply(group.get(0)));
    }
  }

  private void execute(List<R> group) {
    try {
      handler.accept(group);
    } catch (RuntimeException | Error e) {
      // An escaping exception would leak the in-flight count and leave the callers waiting forever.
      group.forEach(request -> request.fail(e));
    }
  }

  /** Queues a request, and returns the group to start, which may be empty. */
  private synchronized List<R> enqueue(R request, List<R> expired) {
    RequestQueue<R> queue =
        queues.computeIfAbsent(groupKey.apply(request), key -> new RequestQueue<>());
    if (queue.inFlight < maxInFlight) {
      removeExpired(queue, expired);
    }
    queue.waiting.add(request);
    List<R> group = takeGroup(queue, minGroupSize(queue));
    if (!queue.waiting.isEmpty()) {
      timer.arm();
    }
    return group;
  }

  /** Records that a group has finished, and returns the group to run next, which may be empty. */
  private List<R> nextGroup(Object key) {
    List<R> expired = new ArrayList<>();
    List<R> group;
    synchronized (this) {
      RequestQueue<R> queue = Objects.requireNonNull(queues.get(key));
      queue.inFlight--;
      removeExpired(queue, expired);
      group = takeGroup(queue, minGroupSize(queue));
      if (queue.inFlight == 0) {
        queues.remove(key);
      }
    }
    expired.forEach(Request::expire);
    return group;
  }

  private int minGroupSize(RequestQueue<R> queue) {
    if (queue.inFlight == 0) {
      return 1;
    }
    return averageGroupSize < EFFICIENT_GROUP_SIZE
        ? (int) averageGroupSize
        : policy.furtherGroupSize();
  }

  /**
   * Removes a group from the queue and counts it as in flight, or returns an empty list if none may
   * start.
   */
  private List<R> takeGroup(RequestQueue<R> queue, int minQueued) {
    if (queue.inFlight == maxInFlight || queue.waiting.size() < minQueued) {
      return List.of();
    }
    List<R> group = new ArrayList<>();
    Set<Object> conflictKeys = new HashSet<>();
    long bytes = 0;
    Iterator<R> waiting = queue.waiting.iterator();
    while (waiting.hasNext() && group.size() < policy.maxGroupSize() && bytes < MAX_GROUP_BYTES) {
      R request = waiting.next();
      if (conflictKeys.add(request.conflictKey())) {
        waiting.remove();
        group.add(request);
        bytes += request.bytes();
      }
    }
    queue.inFlight++;
    queue.slow = Deadline.after(policy.patience());
    averageGroupSize += (group.size() - averageGroupSize) * AVERAGE_WEIGHT;
    return group;
  }

  private static <R extends Request> void removeExpired(RequestQueue<R> queue, List<R> expired) {
    queue.waiting.removeIf(request -> request.deadline().hasPassed() && expired.add(request));
  }

  /**
   * Expires overdue requests and starts small groups that wait behind a slow one. Returns whether
   * any request is still queued.
   */
  private boolean checkQueues() {
    List<R> expired = new ArrayList<>();
    List<List<R>> groups = new ArrayList<>();
    boolean queued = false;
    synchronized (this) {
      for (RequestQueue<R> queue : queues.values()) {
        removeExpired(queue, expired);
        groups.add(takeGroup(queue, queue.slow.hasPassed() ? 1 : minGroupSize(queue)));
        queued |= !queue.waiting.isEmpty();
      }
    }
    groups.forEach(this::drainAsync);
    expired.forEach(Request::expire);
    return queued;
  }

  /** Returns the earliest deadline in a non-empty group. */
  public static Deadline earliestDeadline(List<? extends Request> requests) {
    Deadline first = requests.get(0).deadline();
    for (Request request : requests) {
      if (request.deadline().nanoTime() - first.nanoTime() < 0) {
        first = request.deadline();
      }
    }
    return first;
  }

  /**
   * Returns the deadline for the work of a nonempty group. Each request still expires at its own.
   */
  public static Deadline latestDeadline(List<? extends Request> group) {
    return group.stream()
        .map(Request::deadline)
        .max((one, other) -> Long.signum(one.nanoTime() - other.nanoTime()))
        .orElseThrow();
  }
}
