package io.stillpoint.postgres.database;

import java.time.Duration;

/**
 * How long a session keeps its locks and its snapshot after its server has fallen silent (HA-1).
 * TCP keepalives alone cannot tell, because a proxy or the kernel of a frozen server still answers
 * them.
 *
 * <p>Every session starts with {@link #settings}, so PostgreSQL ends it when the lease expires.
 * {@link LeaseRenewer} keeps the sessions of a live server open, and {@link StalledSessions} ends
 * those that PostgreSQL's timers miss. A lock ends only together with its session, so a server that
 * wakes up cannot commit what it did under the lock.
 */
public record SessionLease(Duration duration) {
  /** With one lock wait added, this frees a silent server's items within 15 s. */
  public static final SessionLease DEFAULT = new SessionLease(Duration.ofSeconds(10));

  /** Returns the statements that apply the lease, overriding the database's and role's defaults. */
  String settings() {
    return String.join(
        "; ",
        "SET idle_in_transaction_session_timeout = " + duration.toMillis(),
        "SET idle_session_timeout = " + duration.toMillis(),
        // Probes find a lost machine even where no other server may end its sessions.
        "SET tcp_keepalives_idle = " + Math.max(1, duration.toSeconds() / 2),
        "SET tcp_keepalives_interval = 1",
        "SET tcp_user_timeout = " + duration.toMillis(),
        "SET lock_timeout = " + lockWait().toMillis());
  }

  /**
   * Returns the limit of one lock wait, after which a live server tries again. Without it, the
   * waiting sessions of a silent server would get a lock in turn, and each keep it for a lease.
   */
  Duration lockWait() {
    return duration.multipliedBy(2).dividedBy(5);
  }

  /** A longer lease is renewed as often as the default, which other servers may still have. */
  Duration renewalInterval() {
    return Duration.ofMillis(Math.min(duration.toMillis(), DEFAULT.duration.toMillis()) / 4);
  }
}
