package io.stillpoint.support.drop;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.DeferredDrop;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.support.concurrent.Threads;
import io.stillpoint.support.drop.DropQueue.PendingDrop;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Works through an instance's {@link DropQueue} on a background thread (DROP-7, DROP-8).
 *
 * <p>Each pass tries every table that is due, so a blocked table does not delay the others. A pass
 * runs at startup, on every {@link #wake}, when a drop becomes due, at the retry interval while a
 * drop is blocked, and otherwise every 30 seconds. The queue is durable, so drops resume after a
 * restart. Thread-safe.
 */
public final class DropPoller {
  private static final Logger LOG = LoggerFactory.getLogger(DropPoller.class);
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);

  /** An idle poller still runs occasionally, because another server may have left work behind. */
  private static final Duration IDLE_INTERVAL = Duration.ofSeconds(30);

  private final String instance;
  private final Duration retryInterval;
  private final Semaphore wakeSignal = new Semaphore(0);
  private final Set<TableId> loggedAsBlocked = ConcurrentHashMap.newKeySet();
  private final Set<TableId> loggedAsFailing = ConcurrentHashMap.newKeySet();

  /** The thread that should be polling; null while stopped. */
  private volatile @Nullable Thread worker;

  // The fields that state() reports, guarded by this object's monitor.
  private final Map<WakeReason, Long> wakes = new EnumMap<>(WakeReason.class);
  private List<DeferredDrop> deferred = List.of();
  private boolean active;
  private long passes;
  private @Nullable Instant lastPass;
  private @Nullable Instant nextPass;

  /**
   * Creates a stopped poller.
   *
   * @param instance the instance name, for log messages and the thread name
   * @param retryInterval the delay between passes while a drop is blocked or the database is
   *     unavailable
   */
  public DropPoller(String instance, Duration retryInterval) {
    this.instance = instance;
    this.retryInterval = retryInterval;
  }

  /** Starts polling. May be called again after {@link #stop}, for example after a reconnect. */
  public synchronized void start(DropQueue queue) {
    countWake(WakeReason.START);
    worker = Threads.create("stillpoint-drop-poller-" + instance, () -> run(queue));
    worker.start();
  }

  /** Requests a pass because there may be new work. Does not block; ignored while stopped. */
  public void wake(WakeReason reason) {
    if (worker != null) {
      countWake(reason);
      wakeSignal.release();
    }
  }

  /** Returns the current state. */
  public synchronized PollerState state() {
    return new PollerState(active, passes, lastPass, nextPass, Map.copyOf(wakes), deferred);
  }

  /** Tells the thread to exit after its current call to the queue, without waiting for it. */
  public synchronized void stop() {
    worker = null;
    deferred = List.of();
    wakeSignal.release();
  }

  private boolean isRunning() {
    return Thread.currentThread().equals(worker);
  }

  private void run(DropQueue queue) {
    boolean failing = false;
    try {
      while (isRunning()) {
        beginPass();
        Duration delay = retryInterval;
        try {
          delay = runPass(queue);
          failing = false;
        } catch (RuntimeException e) {
          // The thread must survive any failure. Log only the first: an outage can last for hours.
          if (isRunning() && !failing) {
            LOG.warn(
                "Instance {}: cannot list deferred drops; will retry: {}",
                instance,
                e.getMessage());
          }
          failing = true;
        }
        if (isRunning() && !wakeSignal.tryAcquire(delay.toMillis(), TimeUnit.MILLISECONDS)) {
          countWake(WakeReason.TIMER);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Tries every drop that is due and returns the delay until the next pass. */
  private Duration runPass(DropQueue queue) {
    List<DeferredDrop> remaining = new ArrayList<>();
    Duration delay = IDLE_INTERVAL;
    boolean retrying = false;
    List<PendingDrop> pending = queue.pendingDrops(Deadline.after(CALL_TIMEOUT));
    Instant listedAt = Instant.now();
    for (PendingDrop drop : pending) {
      if (!isRunning()) {
        break;
      }
      if (drop.dueMillis() > 0) {
        delay = min(delay, Duration.ofMillis(drop.dueMillis()));
        continue;
      }
      DropAttempt attempt = tryDrop(queue, drop.table());
      if (attempt.isDeferred()) {
        Instant since = listedAt.plusMillis(drop.dueMillis());
        remaining.add(new DeferredDrop(drop.table(), since, attempt.holders()));
        logHoldersOnce(drop.table(), attempt.holders());
      }
      if (attempt.shouldRetrySoon()) {
        retrying = true;
        delay = min(delay, retryInterval);
      }
    }
    Set<TableId> tables = pending.stream().map(PendingDrop::table).collect(Collectors.toSet());
    loggedAsBlocked.retainAll(tables);
    loggedAsFailing.retainAll(tables);
    endPass(remaining, retrying, delay);
    return delay;
  }

  /** Tries one table, containing any failure so that the pass continues. */
  private DropAttempt tryDrop(DropQueue queue, TableId table) {
    try {
      return queue.tryDrop(table, Deadline.after(CALL_TIMEOUT));
    } catch (RuntimeException e) {
      if (isRunning() && loggedAsFailing.add(table)) {
        LOG.warn(
            "Instance {}: cannot drop data of table {}; will retry: {}",
            instance,
            table,
            e.getMessage());
      }
      return DropAttempt.INCOMPLETE;
    }
  }

  private void logHoldersOnce(TableId table, List<DeferredDrop.Holder> holders) {
    if (!holders.isEmpty() && loggedAsBlocked.add(table)) {
      LOG.info(
          "Instance {}: the deferred drop of table {} is waiting for {}", instance, table, holders);
    }
  }

  private synchronized void countWake(WakeReason reason) {
    wakes.merge(reason, 1L, Long::sum);
  }

  private synchronized void beginPass() {
    wakeSignal.drainPermits();
    nextPass = null;
  }

  private synchronized void endPass(
      List<DeferredDrop> remaining, boolean retrying, Duration delay) {
    passes++;
    lastPass = Instant.now();
    nextPass = lastPass.plus(delay);
    active = retrying;
    deferred = List.copyOf(remaining);
  }

  private static Duration min(Duration a, Duration b) {
    return a.compareTo(b) < 0 ? a : b;
  }
}
