package io.stillpoint.support.concurrent;

import io.stillpoint.api.storage.Deadline;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Groups concurrent requests so that they share one database round trip.
 *
 * <p>A limited number of groups can be in flight for each group key. Below that limit a request
 * runs immediately, so batching adds no latency on an idle system. Otherwise the request is queued,
 * and the next group takes up to 64 queued requests or about 1 MiB. Requests with different group
 * keys never wait for each other. Thread-safe.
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

  private static final int MAX_GROUP_SIZE = 64;

  /** A group takes no further requests once their {@link Request#bytes} reach this total. */
  public static final long MAX_GROUP_BYTES = 1 << 20;

  /** The interval between checks for queued requests that have expired. */
  private static final long EXPIRY_INTERVAL_MILLIS = 100;

  /** The state of one group key. Requests are queued only while the in-flight limit is reached. */
  private static final class RequestQueue<R> {
    private final Deque<R> waiting = new ArrayDeque<>();
    private int inFlight;
  }

  private final int maxInFlight;
  private final Executor executor;
  private final Consumer<List<R>> handler;
  private final Map<Object, RequestQueue<R>> queues = new HashMap<>();
  private boolean expiryScheduled;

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
    this.maxInFlight = maxInFlight;
    this.executor = executor;
    this.handler = handler;
  }

  /** Submits a request to run on the executor. Does not block. */
  public void submit(R request) {
    if (admitOrEnqueue(request)) {
      drainAsync(List.of(request));
    }
  }

  /**
   * Runs a request on the calling thread if the in-flight limit allows. Otherwise queues it and
   * returns.
   */
  public void run(R request) {
    if (admitOrEnqueue(request)) {
      execute(List.of(request));
      List<R> next = nextGroup(request.groupKey());
      if (!next.isEmpty()) {
        drainAsync(next);
      }
    }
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
        group = nextGroup(submitted.get(0).groupKey());
      }
    }
  }

  /** Executes a group, then further groups until the queue is empty. */
  private void drain(List<R> first) {
    List<R> group = first;
    while (!group.isEmpty()) {
      execute(group);
      group = nextGroup(group.get(0).groupKey());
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

  /** Returns true if the request may run now; otherwise queues it. */
  private synchronized boolean admitOrEnqueue(R request) {
    RequestQueue<R> queue = queues.computeIfAbsent(request.groupKey(), key -> new RequestQueue<>());
    if (queue.inFlight < maxInFlight) {
      queue.inFlight++;
      return true;
    }
    queue.waiting.add(request);
    if (!expiryScheduled) {
      expiryScheduled = true;
      scheduleExpiry();
    }
    return false;
  }

  /**
   * Returns the group to run after one has finished. If it is empty, the in-flight count has been
   * decremented.
   */
  private List<R> nextGroup(Object key) {
    List<R> expired = new ArrayList<>();
    List<R> group = dequeueGroup(key, expired);
    expired.forEach(Request::expire);
    return group;
  }

  private synchronized List<R> dequeueGroup(Object key, List<R> expired) {
    RequestQueue<R> queue = queues.get(key);
    removeExpired(queue, expired);
    List<R> group = new ArrayList<>();
    Set<Object> conflictKeys = new HashSet<>();
    long bytes = 0;
    Iterator<R> waiting = queue.waiting.iterator();
    while (waiting.hasNext() && group.size() < MAX_GROUP_SIZE && bytes < MAX_GROUP_BYTES) {
      R request = waiting.next();
      if (conflictKeys.add(request.conflictKey())) {
        waiting.remove();
        group.add(request);
        bytes += request.bytes();
      }
    }
    if (group.isEmpty()) {
      queue.inFlight--;
      if (queue.inFlight == 0) {
        queues.remove(key);
      }
    }
    return group;
  }

  private static <R extends Request> void removeExpired(RequestQueue<R> queue, List<R> expired) {
    queue.waiting.removeIf(request -> request.deadline().hasPassed() && expired.add(request));
  }

  private void scheduleExpiry() {
    CompletableFuture.delayedExecutor(
            EXPIRY_INTERVAL_MILLIS, TimeUnit.MILLISECONDS, this::executeOrRunInline)
        .execute(this::expireWaiting);
  }

  /**
   * Runs the expiry check, on the JDK's timer thread if necessary. A dropped check would never be
   * rescheduled.
   */
  private void executeOrRunInline(Runnable task) {
    try {
      executor.execute(task);
    } catch (RuntimeException | Error e) {
      task.run();
    }
  }

  /** Expires overdue requests, and schedules another check if any request is still queued. */
  private void expireWaiting() {
    List<R> expired = new ArrayList<>();
    synchronized (this) {
      expiryScheduled = false;
      for (RequestQueue<R> queue : queues.values()) {
        removeExpired(queue, expired);
        expiryScheduled |= !queue.waiting.isEmpty();
      }
      if (expiryScheduled) {
        scheduleExpiry();
      }
    }
    expired.forEach(Request::expire);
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
}
