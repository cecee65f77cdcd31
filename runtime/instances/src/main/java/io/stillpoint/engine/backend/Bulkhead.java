package io.stillpoint.engine.backend;

import io.stillpoint.engine.backend.AdaptiveLimit.Timings;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.support.concurrent.ExpiryTimer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the concurrent requests on one instance, and shares them fairly among accounts and within
 * an account among tables. The cost of a request is the time for which it runs. Further requests
 * wait in a bounded queue, without a thread, as long as their table makes progress.
 *
 * <p>Suppose that the limit is 64, and 64 writes to one table are stuck on a locked key. A second
 * table must not wait for them, so it may run its <em>share</em> of 32 beyond the limit. Shares
 * divide the limit equally among the active accounts, then among an account's tables, and then
 * among a table's operations. The number of requests and jobs in flight decides who may start:
 *
 * <ol>
 *   <li>Below the {@link #limit}: any request.
 *   <li>Below twice the {@link #maxLimit}: a request whose table or operation is below its share.
 *   <li>Below three times the {@code maxLimit}: such a request, if its table runs nothing or its
 *       account is below its share too. One account's stuck tables can fill the second step, so
 *       this reserve is for the others.
 *   <li>Otherwise no request.
 * </ol>
 *
 * <p>Beside other tables, a request also waits while its operation has reached its {@link
 * AdaptiveLimit}, which keeps it from filling the database's own queues. Those are not fair.
 *
 * <p>The bulkhead belongs to the instance name and survives service replacement. Thread safe and
 * non-blocking.
 */
public final class Bulkhead {
  /** As many as the endpoint has connections, since a rejected client may ask again at once. */
  static final int MAX_WAITING = 4096;

  /** Half of the requests' memory budget, so that a backlog leaves room for other tables. */
  static final long MAX_WAITING_BYTES = Runtime.getRuntime().maxMemory() / 8;

  private static final Duration MAX_WAIT = Duration.ofSeconds(5);

  /** A full bulkhead rejects an operation of a table that has made no progress for this long. */
  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(2);

  /** How often use is aged, and how long an idle table counts as a neighbor at least. */
  private static final long AGING_NANOS = Duration.ofSeconds(1).toNanos();

  /** Short, because a resting job may hold a snapshot open. */
  private static final Duration MAX_REST = Duration.ofSeconds(1);

  /** Equal numbers of running requests use equal time, whatever the requests are. */
  private static final Comparator<Ticket> LIGHTEST_FIRST =
      Comparator.<Ticket>comparingInt(ticket -> ticket.account.running)
          .thenComparingLong(ticket -> ticket.account.recentNanos)
          .thenComparingInt(ticket -> ticket.table.running)
          .thenComparingLong(ticket -> ticket.table.recentNanos)
          .thenComparingLong(ticket -> ticket.since);

  private static final Comparator<Ticket> BY_BACKLOG =
      Comparator.<Ticket>comparingLong(ticket -> ticket.account.waitingBytes)
          .thenComparingLong(ticket -> ticket.table.waitingBytes)
          .thenComparingLong(ticket -> ticket.operation.waitingBytes);

  /**
   * Names whom a request is charged to.
   *
   * @param table empty if the request accesses no table
   */
  public record User(String account, String table, String operation) {}

  private final String instance;
  private final LongSupplier nanoTime;
  private final Share all;
  private final InstanceLoad load;

  /** The waiting requests of each table's operations, oldest first. No queue is empty. */
  private final Map<Share, Deque<Ticket>> queues = new LinkedHashMap<>();

  private final ExpiryTimer timer;
  private Timings timings = Timings.NONE;
  private int concurrency;
  private int jobs;
  private long lastAging;

  Bulkhead(String instance, int concurrency) {
    this(instance, concurrency, Runtime.getRuntime().maxMemory(), System::nanoTime, true);
  }

  /** Without {@code selfTimed}, the caller must call {@link #checkQueues} as time passes. */
  Bulkhead(
      String instance, int concurrency, long heapBytes, LongSupplier nanoTime, boolean selfTimed) {
    timer = new ExpiryTimer(() -> selfTimed && checkQueues());
    this.instance = instance;
    this.concurrency = concurrency;
    load = new InstanceLoad(heapBytes);
    this.nanoTime = nanoTime;
    lastAging = nanoTime.getAsLong();
    all = new Share(null, lastAging);
  }

  /** One request's place in the queue, and then its right to run. */
  public final class Ticket {
    private final CompletableFuture<Ticket> granted = new CompletableFuture<>();
    private final Share account;
    private final Share table;
    private final Share operation;
    private final AdaptiveLimit accountLimit;
    private final AdaptiveLimit tableLimit;
    private final long bytes;
    private long since;

    private Ticket(User user, long bytes, long now) {
      account = all.child(user.account(), now);
      table = account.child(user.table(), now);
      operation = table.child(user.operation(), now);
      accountLimit = account.limit(user.operation(), now);
      tableLimit = table.limit(user.operation(), now);
      this.bytes = Math.max(bytes, MAX_WAITING_BYTES / MAX_WAITING);
      since = now;
    }

    /** Returns the number of other accounts or, if there are none, of other tables. */
    private int neighbors() {
      return (all.activeChildren() > 1 ? all : account).activeChildren() - 1;
    }

    /** Beside other accounts, an account gains nothing by spreading its load over tables. */
    private AdaptiveLimit adaptiveLimit() {
      return all.activeChildren() > 1 ? accountLimit : tableLimit;
    }

    /** Applies the rule in the class comment. */
    private boolean canStart() {
      if (neighbors() > 0 && adaptiveLimit().isReached()) {
        return false;
      } else if (inFlight() < limit()) {
        return true;
      } else if (inFlight() < 2 * maxLimit()) {
        return isBelowShare();
      } else if (inFlight() < 3 * maxLimit()) {
        return isBelowShare() && (table.running == 0 || account.running < accountShare());
      }
      return false;
    }

    /** A table or operation that is alone has no share: it gets the whole limit, and no more. */
    private boolean isBelowShare() {
      int tableShare = accountShare() / account.activeChildren();
      int operationShare = tableShare / table.activeChildren();
      return (neighbors() > 0 && table.running < Math.max(1, tableShare))
          || (table.activeChildren() > 1 && operation.running < operationShare);
    }

    private int accountShare() {
      return limit() / all.activeChildren();
    }

    private void addRunning(int requests, long heldNanos, long now) {
      operation.addRunning(requests, heldNanos, now);
      accountLimit.running += requests;
      tableLimit.running += requests;
      since = now;
    }

    /** Ends the request. Call exactly once. */
    public void release() {
      List<Runnable> completions;
      synchronized (Bulkhead.this) {
        long now = nanoTime.getAsLong();
        load.record(now - since);
        if (neighbors() > 0) {
          timings = timings.plus(now - since);
          adaptiveLimit().record(since, now, timings, neighbors());
        }
        addRunning(-1, now - since, now);
        completions = startWaiting(now);
      }
      completions.forEach(Runnable::run);
    }
  }

  /**
   * Admits a request. A table's requests for one operation start in arrival order.
   *
   * @param bytes the heap that the request occupies while it waits
   * @return completes once the request may run, possibly on the thread that ends another; fails
   *     with SERVICE_UNAVAILABLE if the wait is too long, the table has stalled, or the queue is
   *     full and this user has the most in it
   */
  public CompletableFuture<Ticket> enter(User user, long bytes) {
    List<Runnable> completions;
    Ticket ticket;
    synchronized (this) {
      long now = nanoTime.getAsLong();
      age(now);
      ticket = new Ticket(user, bytes, now);
      if (!queues.containsKey(ticket.operation) && ticket.canStart()) {
        ticket.addRunning(1, 0, now);
        return CompletableFuture.completedFuture(ticket);
      }
      String stall = stall(ticket, now);
      if (stall != null) {
        return CompletableFuture.failedFuture(overload(stall));
      }
      queues.computeIfAbsent(ticket.operation, absent -> new ArrayDeque<>()).add(ticket);
      ticket.operation.addWaiting(ticket.bytes);
      completions = shed(Math.max(MAX_WAITING_BYTES, ticket.bytes));
    }
    timer.arm();
    completions.forEach(Runnable::run);
    return ticket.granted;
  }

  /**
   * Enters for one step of a background job, without waiting. Jobs get at most half of the limit.
   * One job at a time may exceed the limit, so that requests cannot starve it.
   *
   * @return whether the step may run, and the caller must call {@link #exit}
   */
  public synchronized boolean tryEnter() {
    boolean free = !isFull() && jobs < limit() / 2;
    if (free || (jobs == 0 && !isStalled(all, nanoTime.getAsLong()))) {
      jobs++;
      return true;
    }
    return false;
  }

  /** Ends a job's step. */
  public void exit() {
    synchronized (this) {
      jobs--;
    }
    checkQueues();
  }

  /**
   * Returns how long a background job should leave the instance to requests after some work: not at
   * all if it is idle, and at most three times as long as the work took.
   */
  public synchronized Duration restAfter(Duration work) {
    age(nanoTime.getAsLong());
    long nanos = (long) (work.toNanos() * Math.min(3, load.running() / 2));
    return Duration.ofNanos(Math.min(nanos, MAX_REST.toNanos()));
  }

  /** Returns whether requests have lately used the instance for under a twentieth of the time. */
  public synchronized boolean isNearlyIdle() {
    age(nanoTime.getAsLong());
    return load.running() < 0.05;
  }

  private void age(long now) {
    if (now - lastAging >= AGING_NANOS) {
      load.endPeriod(now - lastAging);
      lastAging = now;
      all.age(now - AGING_NANOS);
    }
  }

  /** Starts what can start. Like the next two methods, returns what to run outside the lock. */
  private List<Runnable> startWaiting(long now) {
    List<Runnable> completions = new ArrayList<>();
    for (Ticket next = nextToStart(); next != null; next = nextToStart()) {
      Ticket ticket = dequeue(next);
      ticket.addRunning(1, 0, now);
      completions.add(() -> ticket.granted.complete(ticket));
    }
    return completions;
  }

  private List<Runnable> shed(long maxBytes) {
    List<Runnable> completions = new ArrayList<>();
    while (all.waitingBytes > maxBytes) {
      Ticket last =
          Collections.max(queues.values().stream().map(Deque::getLast).toList(), BY_BACKLOG);
      completions.add(
          reject(last, "its queue is full, and this table has the most requests in it"));
    }
    return completions;
  }

  private List<Runnable> rejectExpired(long now) {
    List<Runnable> completions = new ArrayList<>();
    for (Deque<Ticket> queue : List.copyOf(queues.values())) {
      String stall = stall(queue.getFirst(), now);
      String reason = "the request waited " + MAX_WAIT.toSeconds() + " s to start";
      while (!queue.isEmpty()
          && (stall != null || now - queue.getFirst().since > MAX_WAIT.toNanos())) {
        completions.add(reject(queue.getFirst(), stall == null ? reason : stall));
      }
    }
    return completions;
  }

  private @Nullable Ticket nextToStart() {
    Ticket best = null;
    for (Deque<Ticket> queue : queues.values()) {
      Ticket first = queue.getFirst();
      if (first.canStart() && (best == null || LIGHTEST_FIRST.compare(first, best) < 0)) {
        best = first;
      }
    }
    return best;
  }

  /** Removes the first or last request of a queue. */
  private Ticket dequeue(Ticket ticket) {
    queues.computeIfPresent(
        ticket.operation,
        (operation, queue) -> {
          var _ = queue.getFirst() == ticket ? queue.removeFirst() : queue.removeLast();
          return queue.isEmpty() ? null : queue;
        });
    ticket.operation.addWaiting(-ticket.bytes);
    return ticket;
  }

  private Runnable reject(Ticket ticket, String reason) {
    CompletableFuture<Ticket> granted = dequeue(ticket).granted;
    return () -> granted.completeExceptionally(overload(reason));
  }

  /** Starts and rejects the requests for which that is due, and returns whether any still wait. */
  boolean checkQueues() {
    List<Runnable> completions;
    boolean waiting;
    synchronized (this) {
      long now = nanoTime.getAsLong();
      age(now);
      queues.values().forEach(queue -> queue.getFirst().adaptiveLimit().liftIfStuck(now));
      completions = startWaiting(now);
      completions.addAll(rejectExpired(now));
      waiting = !queues.isEmpty();
    }
    completions.forEach(Runnable::run);
    return waiting;
  }

  /** Returns why a request should not wait, or null. */
  private @Nullable String stall(Ticket ticket, long now) {
    boolean whole = isStalled(all, now);
    return whole || isStalled(ticket.operation, now)
        ? "none of %s has finished for %d s"
            .formatted(
                whole ? "its running requests" : "this table's running requests of this kind",
                STALL_TIMEOUT.toSeconds())
        : null;
  }

  private boolean isStalled(Share share, long now) {
    return isFull() && share.running > 0 && now - share.lastProgress > STALL_TIMEOUT.toNanos();
  }

  private boolean isFull() {
    return inFlight() >= limit();
  }

  private ServiceException overload(String reason) {
    return new ServiceException(
        ErrorType.SERVICE_UNAVAILABLE,
        "The backend instance '%s' is overloaded: %s. The request was not applied; send it again."
            .formatted(instance, reason));
  }

  public synchronized int inFlight() {
    return all.running + jobs;
  }

  public synchronized int waiting() {
    return queues.values().stream().mapToInt(Deque::size).sum();
  }

  /** Returns the present limit, which follows the {@link InstanceLoad}. */
  public synchronized int limit() {
    return Math.min(concurrency, load.limit());
  }

  /**
   * Returns the highest that the limit can be. So many requests may be stuck after it has fallen.
   */
  private long maxLimit() {
    return Math.min(concurrency, load.maxLimit());
  }

  synchronized int concurrency() {
    return concurrency;
  }

  void concurrency(int newConcurrency) {
    synchronized (this) {
      concurrency = newConcurrency;
    }
    checkQueues();
  }
}
