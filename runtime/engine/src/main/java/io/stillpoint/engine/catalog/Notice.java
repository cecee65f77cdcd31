package io.stillpoint.engine.catalog;

import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.catalog.NoticeEntry.Closure;
import io.stillpoint.engine.time.Countdown;
import io.stillpoint.engine.time.EngineClock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * This server's notice for one table, and the writes under it.
 *
 * <p>An open notice makes every server poll, but after it has closed, the next write must wait for
 * a post. The notice therefore closes once the writes have paused for twice the length of their
 * burst. After writes for 3 s it stays open for 6 s more, and after a lone write it can close at
 * once. No method blocks. Thread-safe.
 */
final class Notice {
  /** A pause that ends any burst. The next write would have to wait for a post anyway. */
  private static final long PAUSE_NANOS =
      NoticeBoard.VALIDITY.minus(WriteNotices.NEEDED_TO_START).toNanos();

  private final TableId table;
  private final EngineClock clock;

  /** How long this server may write under the notice. */
  private Countdown validity;

  /** How long the notice, open or closed, must stay in the server's entry. */
  private Countdown lifetime;

  /** How long the notice must stay open for a write that may yet commit. */
  private Countdown doubt;

  private @Nullable Closure closure;

  /** Whether this server's tasks have been told to poll since the notice was opened. */
  private boolean polled;

  private int runningWrites;
  private long burstStartNanos;
  private long lastStartNanos;
  private long lastEndNanos;

  Notice(TableId table, EngineClock clock) {
    this.table = table;
    this.clock = clock;
    validity = clock.after(Duration.ZERO);
    lifetime = validity;
    doubt = validity;
    // A table counts as busy until this server has seen a pause.
    lastEndNanos = clock.nanoTime();
    lastStartNanos = lastEndNanos;
    burstStartNanos = lastEndNanos - PAUSE_NANOS;
  }

  TableId table() {
    return table;
  }

  /** Keeps the notice from closing until {@link #endWrite}. */
  synchronized void beginWrite() {
    lastStartNanos = clock.nanoTime();
    if (runningWrites++ == 0 && lastStartNanos - lastEndNanos >= PAUSE_NANOS) {
      burstStartNanos = lastStartNanos;
    }
  }

  /** Ends a write. The listeners hear of it before the notice can close. */
  synchronized void endWrite(String instance, List<WriteNotices.Listener> listeners) {
    runningWrites--;
    lastEndNanos = clock.nanoTime();
    if (lastStartNanos == burstStartNanos) {
      listeners.forEach(listener -> listener.onLoneWrite(instance, table));
    } else if (!polled) {
      polled = true;
      listeners.forEach(listener -> listener.onWrites(table));
    }
  }

  /** Lets the notice expire instead of closing it. */
  synchronized void onUnknownOutcome() {
    doubt = clock.after(NoticeBoard.LIFETIME);
  }

  /** Returns whether this server can rely on the notice for some time yet. */
  synchronized boolean covers(Duration time) {
    return validity.remaining().compareTo(time) > 0;
  }

  /** Takes note of a post that has opened or renewed the notice. */
  synchronized void onPosted(Countdown newValidity) {
    if (validity.hasPassed()) {
      polled = false;
    }
    validity = newValidity;
    lifetime = clock.after(NoticeBoard.LIFETIME);
    closure = null;
  }

  /** Stops relying on an open notice whose writes have paused. Returns whether it did so. */
  synchronized boolean closeIfQuiet() {
    long linger = Math.min(PAUSE_NANOS, 2 * (lastStartNanos - burstStartNanos));
    boolean quiet = runningWrites == 0 && clock.nanoTime() - lastEndNanos >= linger;
    if (!quiet || !doubt.hasPassed() || closure != null || !isListed()) {
      return false;
    }
    validity = clock.after(Duration.ZERO);
    closure = new Closure(table, ThreadLocalRandom.current().nextLong(Long.MAX_VALUE));
    return true;
  }

  /** Returns whether the notice belongs in the server's entry. */
  synchronized boolean isListed() {
    return !lifetime.hasPassed();
  }

  /** Returns empty unless the notice is listed as closed. */
  synchronized Optional<Closure> closure() {
    return isListed() ? Optional.ofNullable(closure) : Optional.empty();
  }

  synchronized boolean isInUse() {
    return runningWrites > 0 || isListed();
  }
}
