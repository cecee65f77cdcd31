package io.stillpoint.sqlite.coordination;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.FencingToken;
import io.stillpoint.api.coordination.Ownership;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.sqlite.database.Connection;
import io.stillpoint.sqlite.database.Database;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Stores resource ownership (COORD-4). Each check and its update run as one writer operation, so
 * they are atomic.
 */
final class SqliteOwnership implements Ownership {
  private final Supplier<Database> database;

  SqliteOwnership(Supplier<Database> database) {
    this.database = database;
  }

  @Override
  public Optional<FencingToken> current(String resource, Deadline deadline) {
    return database.get().read(c -> select(c, resource), deadline);
  }

  @Override
  public AcquireResult acquire(String resource, String owner, Deadline deadline) {
    return database.get().write(c -> acquire(c, resource, null, owner), deadline);
  }

  @Override
  public AcquireResult takeOver(FencingToken replaced, String owner, Deadline deadline) {
    return database.get().write(c -> acquire(c, replaced.subject(), replaced, owner), deadline);
  }

  /**
   * Assigns a new owner if the resource's current token is the expected one.
   *
   * @param replaced the expected token, or null if the resource must be unowned
   */
  private static AcquireResult acquire(
      Connection connection, String resource, FencingToken replaced, String owner)
      throws SQLException {
    Optional<FencingToken> current = select(connection, resource);
    if (!current.equals(Optional.ofNullable(replaced))) {
      return new AcquireResult.Lost(current);
    }
    long generation = 1 + current.map(FencingToken::generation).orElse(0L);
    FencingToken token =
        FencingTokens.issue(connection, FencingToken.Kind.RESOURCE, resource, owner, generation);
    PreparedStatement put =
        connection.prepare(
            "INSERT OR REPLACE INTO owners (resource, owner, epoch, generation, token)"
                + " VALUES (?, ?, ?, ?, ?)");
    put.setString(1, resource);
    put.setString(2, owner);
    put.setLong(3, token.epoch());
    put.setLong(4, token.generation());
    put.setString(5, token.id());
    put.executeUpdate();
    return new AcquireResult.Won(token);
  }

  private static Optional<FencingToken> select(Connection connection, String resource)
      throws SQLException {
    PreparedStatement select =
        connection.prepare("SELECT owner, epoch, generation, token FROM owners WHERE resource = ?");
    select.setString(1, resource);
    try (ResultSet row = select.executeQuery()) {
      return row.next()
          ? Optional.of(token(row, 1, FencingToken.Kind.RESOURCE, resource))
          : Optional.empty();
    }
  }

  /** Reads a token from four consecutive columns: owner, epoch, generation and ID. */
  private static FencingToken token(
      ResultSet row, int firstColumn, FencingToken.Kind kind, String subject) throws SQLException {
    return new FencingToken(
        kind,
        subject,
        row.getString(firstColumn),
        row.getLong(firstColumn + 1),
        row.getLong(firstColumn + 2),
        row.getString(firstColumn + 3));
  }

  @Override
  public RecordResult record(FencingToken token, String action, Bytes value, Deadline deadline) {
    return database.get().write(c -> record(c, token, action, value), deadline);
  }

  private static RecordResult record(
      Connection connection, FencingToken token, String action, Bytes value) throws SQLException {
    if (isRecorded(connection, token, action)) {
      return RecordResult.EXISTING;
    }
    if (!FencingTokens.isCurrent(connection, token)) {
      return RecordResult.FENCED;
    }
    PreparedStatement insert =
        connection.prepare(
            "INSERT INTO owned_actions"
                + " (kind, subject, action, owner, epoch, generation, token, value)"
                + " VALUES (?, ?, ?, ?, ?, ?, ?, ?)");
    insert.setString(1, token.kind().name());
    insert.setString(2, token.subject());
    insert.setString(3, action);
    insert.setString(4, token.owner());
    insert.setLong(5, token.epoch());
    insert.setLong(6, token.generation());
    insert.setString(7, token.id());
    insert.setBytes(8, value.array());
    insert.executeUpdate();
    return RecordResult.RECORDED;
  }

  private static boolean isRecorded(Connection connection, FencingToken token, String action)
      throws SQLException {
    PreparedStatement select =
        connection.prepare(
            "SELECT 1 FROM owned_actions WHERE kind = ? AND subject = ? AND action = ?");
    select.setString(1, token.kind().name());
    select.setString(2, token.subject());
    select.setString(3, action);
    try (ResultSet row = select.executeQuery()) {
      return row.next();
    }
  }

  @Override
  public List<Action> actions(
      FencingToken.Kind kind, String subject, long after, int limit, Deadline deadline) {
    return database
        .get()
        .read(
            connection -> {
              PreparedStatement select =
                  connection.prepare(
                      "SELECT sequence, action, owner, epoch, generation, token, value"
                          + " FROM owned_actions WHERE kind = ? AND subject = ? AND sequence > ?"
                          + " ORDER BY sequence LIMIT ?");
              select.setString(1, kind.name());
              select.setString(2, subject);
              select.setLong(3, after);
              select.setInt(4, limit);
              List<Action> actions = new ArrayList<>();
              try (ResultSet rows = select.executeQuery()) {
                while (rows.next()) {
                  actions.add(
                      new Action(
                          rows.getLong(1),
                          rows.getString(2),
                          token(rows, 3, kind, subject),
                          SqliteKeyValueStore.value(rows, 7)));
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
            connection -> {
              boolean held = FencingTokens.isCurrent(connection, token);
              if (!held) {
                return 0;
              }
              PreparedStatement delete =
                  connection.prepare(
                      "DELETE FROM owned_actions WHERE sequence IN (SELECT sequence"
                          + " FROM owned_actions WHERE kind = ? AND subject = ? AND sequence <= ?"
                          + " ORDER BY sequence LIMIT ?)");
              delete.setString(1, token.kind().name());
              delete.setString(2, token.subject());
              delete.setLong(3, upTo);
              delete.setInt(4, limit);
              return delete.executeUpdate();
            },
            deadline);
  }
}
