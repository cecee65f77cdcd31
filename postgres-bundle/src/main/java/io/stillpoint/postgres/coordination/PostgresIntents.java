package io.stillpoint.postgres.coordination;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.Intent;
import io.stillpoint.api.coordination.Intents;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.postgres.database.Session;
import io.stillpoint.support.coordination.Retention;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Stores intents (COORD-3). A unique key makes {@code begin} idempotent, and a partial unique index
 * allows one active intent per scope. Of two concurrent inserts, the second waits and then reads
 * the first one's row.
 */
final class PostgresIntents implements Intents {
  private static final String COLUMNS = "SELECT key, scope, kind, payload, active, result";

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
    while (true) {
      Database catalog = database.get();
      BeginResult outcome = catalog.write(s -> begin(s, key, scope, kind, payload), deadline);
      if (outcome != null) {
        if (outcome instanceof BeginResult.Created) {
          // Notify the other servers, which must complete the intent if this server crashes.
          catalog.membership().notifyOthers();
        }
        return outcome;
      }
      // The conflicting intent completed before it could be read. Retry.
    }
  }

  private static BeginResult begin(
      Session session, String key, String scope, String kind, Bytes payload) throws SQLException {
    Intent existing = select(session, " FROM intents WHERE key = ?", key);
    if (existing != null) {
      return new BeginResult.Existing(existing);
    }
    try (PreparedStatement insert =
        session.prepare(
            "INSERT INTO intents (key, scope, kind, payload, active, result)"
                + " VALUES (?, ?, ?, ?, true, '') ON CONFLICT DO NOTHING")) {
      insert.setString(1, key);
      insert.setString(2, scope);
      insert.setString(3, kind);
      insert.setBytes(4, payload.array());
      if (insert.executeUpdate() == 1) {
        return new BeginResult.Created(new Intent(key, scope, kind, payload, true, Bytes.EMPTY));
      }
    }
    existing = select(session, " FROM intents WHERE key = ?", key);
    if (existing != null) {
      return new BeginResult.Existing(existing);
    }
    Intent conflicting = select(session, " FROM intents WHERE active AND scope = ?", scope);
    return conflicting == null ? null : new BeginResult.Busy(conflicting);
  }

  @Override
  public boolean complete(String key, Bytes result, Deadline deadline) {
    return database
        .get()
        .write(
            session -> {
              session.execute(PURGE);
              try (PreparedStatement update =
                  session.prepare(
                      "UPDATE intents SET active = false, result = ? WHERE key = ? AND active")) {
                update.setBytes(1, result.array());
                update.setString(2, key);
                return update.executeUpdate() == 1;
              }
            },
            deadline);
  }

  @Override
  public List<Intent> active(Deadline deadline) {
    return database
        .get()
        .read(
            session -> {
              List<Intent> intents = new ArrayList<>();
              try (PreparedStatement select =
                      session.prepare(COLUMNS + " FROM intents WHERE active ORDER BY sequence");
                  ResultSet rows = select.executeQuery()) {
                while (rows.next()) {
                  intents.add(intent(rows));
                }
              }
              return intents;
            },
            deadline);
  }

  private static Intent select(Session session, String where, String argument) throws SQLException {
    try (PreparedStatement select = session.prepare(COLUMNS + where)) {
      select.setString(1, argument);
      try (ResultSet rows = select.executeQuery()) {
        return rows.next() ? intent(rows) : null;
      }
    }
  }

  private static Intent intent(ResultSet rows) throws SQLException {
    return new Intent(
        rows.getString(1),
        rows.getString(2),
        rows.getString(3),
        Bytes.wrap(rows.getBytes(4)),
        rows.getBoolean(5),
        Bytes.wrap(rows.getBytes(6)));
  }
}
