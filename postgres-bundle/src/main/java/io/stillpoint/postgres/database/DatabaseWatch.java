package io.stillpoint.postgres.database;

import io.stillpoint.api.storage.Deadline;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks for what hinders requests although the database is available. It uses the connection of the
 * {@link MembershipLock}, because the blocked requests may hold all others. One thread observes,
 * and any may read the results.
 */
final class DatabaseWatch {
  private static final Logger LOG = LoggerFactory.getLogger(DatabaseWatch.class);

  /** Longer than the interval of lock samples, because the query reads a row for each relation. */
  private static final Duration OWNERS_INTERVAL = Duration.ofSeconds(10);

  private static final int MAX_NAMED_SESSIONS = 10;

  private final Address address;
  private final LockWaitSampler lockWaits;
  private Deadline ownersDue = Deadline.after(Duration.ZERO);
  private volatile List<String> blockers = List.of();
  private volatile List<String> strays = List.of();

  DatabaseWatch(Address address) {
    this.address = address;
    lockWaits = new LockWaitSampler(address.database());
  }

  /** A failure is no outage: an administrator may have revoked access to the views. */
  void observe(Connection connection) {
    try {
      if (ownersDue.hasPassed()) {
        ownersDue = Deadline.after(OWNERS_INTERVAL);
        strays = OwnerRole.findStrays(connection, address);
      }
      blockers = lockWaits.sample(connection);
    } catch (SQLException e) {
      forgetSessions();
      LOG.debug("Cannot inspect the {}", address.location(), e);
    }
  }

  /** Withdraws the warnings about sessions, which cannot be confirmed at present. */
  void forgetSessions() {
    blockers = List.of();
  }

  int blockingSessions() {
    return blockers.size();
  }

  List<String> warnings() {
    return Stream.concat(blockers.stream().limit(MAX_NAMED_SESSIONS), strays.stream()).toList();
  }
}
