package io.stillpoint.sqlite.coordination;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.FencingToken;
import io.stillpoint.api.coordination.Ownership;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.sqlite.database.Connection;
import io.stillpoint.sqlite.database.Database;
import io.stillpoint.support.coordination.OwnerSql;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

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
    return database.get().read(c -> OwnerSql.current(c, resource), deadline);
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
      Connection connection, String resource, @Nullable FencingToken replaced, String owner)
      throws SQLException {
    Optional<FencingToken> current = OwnerSql.current(connection, resource);
    if (!current.equals(Optional.ofNullable(replaced))) {
      return new AcquireResult.Lost(current);
    }
    long generation = 1 + current.map(FencingToken::generation).orElse(0L);
    FencingToken token =
        FencingTokens.issue(connection, FencingToken.Kind.RESOURCE, resource, owner, generation);
    connection.update(
        "INSERT OR REPLACE INTO owners (resource, owner, epoch, generation, token)"
            + " VALUES (?, ?, ?, ?, ?)",
        resource,
        owner,
        token.epoch(),
        token.generation(),
        token.id());
    return new AcquireResult.Won(token);
  }

  @Override
  public RecordResult record(FencingToken token, String action, Bytes value, Deadline deadline) {
    return database.get().write(c -> record(c, token, action, value), deadline);
  }

  private static RecordResult record(
      Connection connection, FencingToken token, String action, Bytes value) throws SQLException {
    if (OwnerSql.isRecorded(connection, token, action)) {
      return RecordResult.EXISTING;
    }
    if (!FencingTokens.isCurrent(connection, token)) {
      return RecordResult.FENCED;
    }
    connection.update(
        "INSERT INTO owned_actions"
            + " (kind, subject, action, owner, epoch, generation, token, value)"
            + " VALUES (?, ?, ?, ?, ?, ?, ?, ?)",
        token.kind().name(),
        token.subject(),
        action,
        token.owner(),
        token.epoch(),
        token.generation(),
        token.id(),
        value);
    return RecordResult.RECORDED;
  }

  @Override
  public List<Action> actions(
      FencingToken.Kind kind, String subject, long after, int limit, Deadline deadline) {
    return database.get().read(c -> OwnerSql.actions(c, kind, subject, after, limit), deadline);
  }

  @Override
  public int purge(FencingToken token, long upTo, int limit, Deadline deadline) {
    return database
        .get()
        .write(
            c -> FencingTokens.isCurrent(c, token) ? OwnerSql.purge(c, token, upTo, limit) : 0,
            deadline);
  }
}
