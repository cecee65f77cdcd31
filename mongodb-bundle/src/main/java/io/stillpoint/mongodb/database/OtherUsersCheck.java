package io.stillpoint.mongodb.database;

import static io.stillpoint.mongodb.database.Documents.document;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.bson.BsonDocument;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns if a server that falls silent could block its items for over 15 seconds (HA-1).
 *
 * <p>The {@link TransactionReaper} cannot end the transactions of another MongoDB user, so only a
 * server parameter limits those. An ordinary user cannot even list another user's sessions, so each
 * server regularly notes its own user in the catalog. One thread polls, and any may read the
 * warning.
 */
final class OtherUsersCheck {
  private static final Logger LOG = LoggerFactory.getLogger(OtherUsersCheck.class);
  private static final String PREFIX = "user:";
  private static final String LIFETIME = "transactionLifetimeLimitSeconds";
  private static final Duration INTERVAL = Duration.ofSeconds(10);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** MongoDB looks for expired transactions twice in a lifetime, so this ends them within 15 s. */
  private static final Duration MAX_LIFETIME = Duration.ofSeconds(10);

  /** How long a note counts. It outlasts its server's transactions at the default lifetime. */
  private static final Duration RETENTION = Duration.ofMinutes(2);

  private final Database database;
  private final Address address;
  private Deadline due = Deadline.after(Duration.ZERO);
  private volatile Optional<String> warning = Optional.empty();

  OtherUsersCheck(Database database, Address address) {
    this.database = database;
    this.address = address;
  }

  Optional<String> warning() {
    return warning;
  }

  /**
   * Repeats the check if it is due. A database that refuses writes still serves reads, so a failure
   * is only logged.
   */
  void poll() {
    if (address.user().isEmpty() || !due.hasPassed()) {
      return;
    }
    due = Deadline.after(INTERVAL);
    try {
      warning = database.calls().run(Deadline.after(TIMEOUT), call -> check(call.deadline()));
    } catch (StorageException e) {
      LOG.debug("Cannot compare the users of {}: {}", address.location(), e.getMessage());
    }
  }

  private Optional<String> check(Deadline deadline) {
    noteOwnUser(deadline);
    List<String> users = recentUsers(deadline);
    if (users.size() < 2) {
      return Optional.empty();
    }
    Optional<Duration> lifetime = database.secondsParameter(LIFETIME, deadline);
    if (lifetime.isPresent() && lifetime.get().compareTo(MAX_LIFETIME) <= 0) {
      return Optional.empty();
    }
    return Optional.of(
        "Servers have logged in as different users (%s) in the last two minutes. If one falls silent, its items stay blocked for %s, which %s. Give all servers the same user, or set that parameter to %d."
            .formatted(
                String.join(", ", users),
                LIFETIME,
                lifetime.map(limit -> "is " + limit.toSeconds()).orElse("this server cannot read"),
                MAX_LIFETIME.toSeconds()));
  }

  private void noteOwnUser(Deadline deadline) {
    BsonDocument id = document("_id", PREFIX + address.user() + "@" + address.authDatabase());
    BsonDocument note =
        document("q", id, "u", document("$currentDate", document("seen", true)), "upsert", true);
    database.write(document("update", Database.CATALOG, "updates", List.of(note)), deadline);
  }

  private List<String> recentUsers(Deadline deadline) {
    BsonDocument since = document("$subtract", List.of("$$NOW", RETENTION.toMillis()));
    BsonDocument recent = document("$gt", List.of("$seen", since));
    BsonDocument filter = document("_id", document("$regex", "^" + PREFIX), "$expr", recent);
    BsonDocument find = document("find", Database.CATALOG, "filter", filter, "singleBatch", true);
    return QueryResult.of(database.run(find, deadline)).documents().stream()
        .map(note -> Documents.id(note).substring(PREFIX.length()))
        .sorted()
        .toList();
  }
}
