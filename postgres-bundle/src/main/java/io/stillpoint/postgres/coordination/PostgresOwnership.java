package io.stillpoint.postgres.coordination;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.FencingToken;
import io.stillpoint.api.coordination.Ownership;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.postgres.database.Session;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Stores resource owners and their recorded actions (COORD-4).
 *
 * <p>A takeover is a compare-and-set on the fencing token. Recording an action locks the owner's
 * row, so actions and takeovers are serialized: an action that waited for a takeover sees the new
 * token and is fenced.
 */
final class PostgresOwnership implements Ownership {
  private static final String BEGIN =
      "INSERT INTO owners (resource, owner, epoch, generation, token) VALUES (?, ?, "
          + FencingTokens.EPOCH
          + ", 1, ?) ON CONFLICT (resource) DO NOTHING RETURNING owner, epoch, generation, token";

  private static final String TAKE_OVER =
      "UPDATE owners SET owner = ?, epoch = "
          + FencingTokens.EPOCH
          + ", generation = generation + 1, token = ?"
          + " WHERE resource = ? AND token = ? AND owner = ? AND epoch = ? AND generation = ?"
          + " RETURNING owner, epoch, generation, token";

  private final Supplier<Database> database;

  PostgresOwnership(Supplier<Database> database) {
    this.database = database;
  }

  @Override
  public Optional<FencingToken> current(String resource, Deadline deadline) {
    return database.get().read(session -> select(session, resource), deadline);
  }

  @Override
  public AcquireResult acquire(String resource, String owner, Deadline deadline) {
    String id = FencingTokens.newId();
    return database
        .get()
        .write(
            session -> {
              try (PreparedStatement insert = session.prepare(BEGIN)) {
                insert.setString(1, resource);
                insert.setString(2, owner);
                insert.setString(3, id);
                return assignOwner(session, insert, resource);
              }
            },
            deadline);
  }

  @Override
  public AcquireResult takeOver(FencingToken replaced, String owner, Deadline deadline) {
    String id = FencingTokens.newId();
    return database
        .get()
        .write(
            session -> {
              try (PreparedStatement update = session.prepare(TAKE_OVER)) {
                update.setString(1, owner);
                update.setString(2, id);
                update.setString(3, replaced.subject());
                update.setString(4, replaced.id());
                update.setString(5, replaced.owner());
                update.setLong(6, replaced.epoch());
                update.setLong(7, replaced.generation());
                return assignOwner(session, update, replaced.subject());
              }
            },
            deadline);
  }

  /** Runs a statement that assigns an owner. Reports the current owner if no row was written. */
  private static AcquireResult assignOwner(
      Session session, PreparedStatement write, String resource) throws SQLException {
    try (ResultSet row = write.executeQuery()) {
      if (row.next()) {
        return new AcquireResult.Won(token(row, 1, FencingToken.Kind.RESOURCE, resource));
      }
    }
    return new AcquireResult.Lost(select(session, resource));
  }

  private static Optional<FencingToken> select(Session session, String resource)
      throws SQLException {
    try (PreparedStatement select =
        session.prepare("SELECT owner, epoch, generation, token FROM owners WHERE resource = ?")) {
      select.setString(1, resource);
      try (ResultSet row = select.executeQuery()) {
        return row.next()
            ? Optional.of(token(row, 1, FencingToken.Kind.RESOURCE, resource))
            : Optional.empty();
      }
    }
  }

  /** Reads a fencing token from four consecutive columns: owner, epoch, generation and ID. */
  private static FencingToken token(
      ResultSet row, int first, FencingToken.Kind kind, String subject) throws SQLException {
    return new FencingToken(
        kind,
        subject,
        row.getString(first),
        row.getLong(first + 1),
        row.getLong(first + 2),
        row.getString(first + 3));
  }

  @Override
  public RecordResult record(FencingToken token, String action, Bytes value, Deadline deadline) {
    return database.get().write(session -> record(session, token, action, value), deadline);
  }

  private static RecordResult record(
      Session session, FencingToken token, String action, Bytes value) throws SQLException {
    try (PreparedStatement insert =
        session.prepare(
            "INSERT INTO owned_actions"
                + " (kind, subject, action, owner, epoch, generation, token, value)"
                + " SELECT ?, ?, ?, ?, ?, ?, ?, ?"
                + FencingTokens.lockingClause(token.kind())
                + " ON CONFLICT (kind, subject, action) DO NOTHING")) {
      insert.setString(1, token.kind().name());
      insert.setString(2, token.subject());
      insert.setString(3, action);
      insert.setString(4, token.owner());
      insert.setLong(5, token.epoch());
      insert.setLong(6, token.generation());
      insert.setString(7, token.id());
      insert.setBytes(8, value.array());
      FencingTokens.bind(insert, 9, token);
      if (insert.executeUpdate() == 1) {
        return RecordResult.RECORDED;
      }
    }
    // Check even if the token is now stale: an earlier attempt may have recorded the action.
    return isRecorded(session, token, action) ? RecordResult.EXISTING : RecordResult.FENCED;
  }

  private static boolean isRecorded(Session session, FencingToken token, String action)
      throws SQLException {
    try (PreparedStatement select =
        session.prepare(
            "SELECT 1 FROM owned_actions WHERE kind = ? AND subject = ? AND action = ?")) {
      select.setString(1, token.kind().name());
      select.setString(2, token.subject());
      select.setString(3, action);
      try (ResultSet row = select.executeQuery()) {
        return row.next();
      }
    }
  }

  @Override
  public List<Action> actions(
      FencingToken.Kind kind, String subject, long after, int limit, Deadline deadline) {
    return database
        .get()
        .read(
            session -> {
              List<Action> actions = new ArrayList<>();
              try (PreparedStatement select =
                  session.prepare(
                      "SELECT sequence, action, owner, epoch, generation, token, value"
                          + " FROM owned_actions WHERE kind = ? AND subject = ? AND sequence > ?"
                          + " ORDER BY kind, subject, sequence LIMIT ?")) {
                select.setString(1, kind.name());
                select.setString(2, subject);
                select.setLong(3, after);
                select.setInt(4, limit);
                try (ResultSet rows = select.executeQuery()) {
                  while (rows.next()) {
                    actions.add(
                        new Action(
                            rows.getLong(1),
                            rows.getString(2),
                            token(rows, 3, kind, subject),
                            Bytes.wrap(rows.getBytes(7))));
                  }
                }
              }
              return actions;
            },
            deadline);
  }

  @Override
  public int purge(FencingToken token, long upTo, int limit, Deadline deadline) {
    return database
        .get()
        .write(
            session -> {
              if (!FencingTokens.lockIfCurrent(session, token)) {
                return 0;
              }
              try (PreparedStatement delete =
                  session.prepare(
                      "DELETE FROM owned_actions WHERE sequence IN (SELECT sequence"
                          + " FROM owned_actions WHERE kind = ? AND subject = ? AND sequence <= ?"
                          + " ORDER BY kind, subject, sequence LIMIT ?)")) {
                delete.setString(1, token.kind().name());
                delete.setString(2, token.subject());
                delete.setLong(3, upTo);
                delete.setInt(4, limit);
                return delete.executeUpdate();
              }
            },
            deadline);
  }
}
