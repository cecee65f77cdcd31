package io.stillpoint.sqlite.coordination;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.Intent;
import io.stillpoint.api.coordination.Intents;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.sqlite.database.Connection;
import io.stillpoint.sqlite.database.Database;
import io.stillpoint.support.coordination.IntentSql;
import io.stillpoint.support.coordination.Retention;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Stores intents (COORD-3). A partial unique index allows one active intent per scope. */
final class SqliteIntents implements Intents {
  private static final String IS_ACTIVE = "active = 1";

  private static final String PURGE =
      "DELETE FROM intents WHERE sequence IN (SELECT sequence FROM intents"
          + " WHERE active = 0 AND sequence <= (SELECT max(sequence) FROM intents) - "
          + Retention.KEPT_ROWS
          + " LIMIT "
          + Retention.PURGE_LIMIT
          + ")";

  private final Supplier<Database> database;

  SqliteIntents(Supplier<Database> database) {
    this.database = database;
  }

  @Override
  public BeginResult begin(
      String key, String scope, String kind, Bytes payload, Deadline deadline) {
    return database.get().write(c -> begin(c, key, scope, kind, payload), deadline);
  }

  private static BeginResult begin(
      Connection connection, String key, String scope, String kind, Bytes payload)
      throws SQLException {
    Optional<Intent> existing = IntentSql.find(connection, key);
    if (existing.isPresent()) {
      return new BeginResult.Existing(existing.get());
    }
    Optional<Intent> holder = IntentSql.findActive(connection, IS_ACTIVE, scope);
    if (holder.isPresent()) {
      return new BeginResult.Busy(holder.get());
    }
    connection.update(
        "INSERT INTO intents (key, scope, kind, payload, active, result)"
            + " VALUES (?, ?, ?, ?, 1, x'')",
        key,
        scope,
        kind,
        payload);
    return new BeginResult.Created(new Intent(key, scope, kind, payload, true, Bytes.EMPTY));
  }

  @Override
  public boolean complete(String key, Bytes result, Deadline deadline) {
    return database
        .get()
        .write(
            c -> {
              c.update(PURGE);
              return IntentSql.complete(c, IS_ACTIVE, key, result);
            },
            deadline);
  }

  @Override
  public List<Intent> active(Deadline deadline) {
    return database.get().read(c -> IntentSql.active(c, IS_ACTIVE), deadline);
  }
}
