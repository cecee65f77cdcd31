package io.stillpoint.postgres.database;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** A transaction whose locks are in the way of requests. Thread-safe. */
final class Blocker {
  static final String ROW_OR_KEY = "a row or key";

  /** What {@code pg_blocking_pids} returns for a prepared transaction. */
  private static final int PREPARED = 0;

  private final int pid;
  private final long firstNanos = System.nanoTime();
  private volatile long lastNanos = firstNanos;
  private volatile String locked = ROW_OR_KEY;

  Blocker(int pid) {
    this.pid = pid;
  }

  /** Records that a request is waiting for the transaction, or was refused because of it. */
  void recordBlocked(String object) {
    locked = object;
    lastNanos = System.nanoTime();
  }

  boolean isKnownFor(Duration time) {
    return System.nanoTime() - firstNanos >= time.toNanos();
  }

  boolean hasBlockedFor(Duration time) {
    return lastNanos - firstNanos >= time.toNanos();
  }

  boolean hasBlockedWithin(Duration time) {
    return System.nanoTime() - lastNanos < time.toNanos();
  }

  String name() {
    return pid == PREPARED ? "a prepared transaction" : "the session with pid " + pid;
  }

  /** {@code unprivileged} is this server's role, if PostgreSQL has hidden details from it. */
  String warning(String database, String details, @Nullable String unprivileged) {
    String effect =
        "has blocked requests for %s s with a lock on %s in database '%s'"
            .formatted(Duration.ofNanos(lastNanos - firstNanos).toSeconds(), locked, database);
    if (pid == PREPARED) {
      return "A prepared transaction " + effect + ". Find it in pg_prepared_xacts, and finish it.";
    }
    String warning =
        "The session with pid %1$s (%2$s) %3$s. Let it finish, or run SELECT pg_terminate_backend(%1$s)."
            .formatted(pid, details, effect);
    return unprivileged == null
        ? warning
        : warning
            + " To see its address, state and age here, run GRANT pg_read_all_stats TO "
            + unprivileged
            + ".";
  }
}
