package io.stillpoint.postgres.coordination;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.Intent;
import io.stillpoint.api.coordination.Intents;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.postgres.database.Session;
import io.stillpoint.support.concurrent.Retry;
import io.stillpoint.support.coordination.IntentSql;
import io.stillpoint.support.coordination.Retention;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Stores intents (COORD-3). A unique key makes {@code begin} idempotent, and a partial unique index
 * allows one active intent per scope. Of two concurrent inserts, the second waits and then reads
 * the first one's row.
 */
final class PostgresIntents implements Intents {
  private static final String IS_ACTIVE = "active";

  private static final String PURGE =
      "DELETE FROM intents WHERE sequence = ANY (ARRAY(SELECT sequence FROM intents"
          + " WHERE NOT active AND sequence <= (SELECT max(sequence) FROM intents) - "
          + Retention.KEPT_ROWS
          + " LIMIT "
          + Retention.PURGE_LIMIT
          + " FOR UPDATE SKIP LOCKED))";

  private final Supplier<Database> database;

  PostgresIntents(Supplier<Database> database) {
    this.database = database;
  }

  @Override
  public BeginResult begin(
      String key, String scope, String kind, Bytes payload, Deadline deadline) {
    Database catalog = database.get();
    // An attempt has no result if the conflicting intent completed before it could be read.
    BeginResult result =
        Retry.onResult()
            .callUntil(
                deadline,
                () -> catalog.write(session -> begin(session, key, scope, kind, payload), deadline),
                Optional::isPresent)
            .orElseThrow(() -> new TransientException("The metadata store is busy."));
    if (result instanceof BeginResult.Created) {
      // Notify the other servers, which must complete the intent if this server crashes.
      catalog.membership().notifyOthers();
    }
    return result;
  }

  /** Returns empty if the insert met an intent that is no longer active. */
  private static Optional<BeginResult> begin(
      Session session, String key, String scope, String kind, Bytes payload) throws SQLException {
    Optional<Intent> existing = IntentSql.find(session, key);
    if (existing.isPresent()) {
      return Optional.of(new BeginResult.Existing(existing.get()));
    }
    String insert =
        "INSERT INTO intents (key, scope, kind, payload, active, result)"
            + " VALUES (?, ?, ?, ?, true, '') ON CONFLICT DO NOTHING";
    if (session.update(insert, key, scope, kind, payload) == 1) {
      return Optional.of(
          new BeginResult.Created(new Intent(key, scope, kind, payload, true, Bytes.EMPTY)));
    }
    existing = IntentSql.find(session, key);
    if (existing.isPresent()) {
      return Optional.of(new BeginResult.Existing(existing.get()));
    }
    return IntentSql.findActive(session, IS_ACTIVE, scope).map(BeginResult.Busy::new);
  }

  @Override
  public boolean complete(String key, Bytes result, Deadline deadline) {
    return database
        .get()
        .write(
            session -> {
              session.update(PURGE);
              return IntentSql.complete(session, IS_ACTIVE, key, result);
            },
            deadline);
  }

  @Override
  public List<Intent> active(Deadline deadline) {
    return database.get().read(session -> IntentSql.active(session, IS_ACTIVE), deadline);
  }
}
