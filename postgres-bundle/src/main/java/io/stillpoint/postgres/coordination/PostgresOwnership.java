package io.stillpoint.postgres.coordination;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.FencingToken;
import io.stillpoint.api.coordination.Ownership;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.postgres.database.Session;
import io.stillpoint.support.coordination.OwnerSql;
import java.sql.SQLException;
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
          + ", 1, ?) ON CONFLICT (resource) DO NOTHING RETURNING "
          + OwnerSql.TOKEN_COLUMNS;

  private static final String TAKE_OVER =
      "UPDATE owners SET owner = ?, epoch = "
          + FencingTokens.EPOCH
          + ", generation = generation + 1, token = ?"
          + " WHERE resource = ? AND token = ? AND owner = ? AND epoch = ? AND generation = ?"
          + " RETURNING "
          + OwnerSql.TOKEN_COLUMNS;

  private final Supplier<Database> database;

  PostgresOwnership(Supplier<Database> database) {
    this.database = database;
  }

  @Override
  public Optional<FencingToken> current(String resource, Deadline deadline) {
    return database.get().read(session -> OwnerSql.current(session, resource), deadline);
  }

  @Override
  public AcquireResult acquire(String resource, String owner, Deadline deadline) {
    return assignOwner(resource, deadline, BEGIN, resource, owner, FencingTokens.newId());
  }

  @Override
  public AcquireResult takeOver(FencingToken replaced, String owner, Deadline deadline) {
    return assignOwner(
        replaced.subject(),
        deadline,
        TAKE_OVER,
        owner,
        FencingTokens.newId(),
        replaced.subject(),
        replaced.id(),
        replaced.owner(),
        replaced.epoch(),
        replaced.generation());
  }

  /** Runs a statement that assigns an owner. Reports the current owner if no row was written. */
  private AcquireResult assignOwner(
      String resource, Deadline deadline, String sql, Object... parameters) {
    return database
        .get()
        .write(
            session -> {
              Optional<FencingToken> assigned =
                  session.find(
                      sql,
                      row -> OwnerSql.readToken(row, FencingToken.Kind.RESOURCE, resource),
                      parameters);
              return assigned.isPresent()
                  ? new AcquireResult.Won(assigned.get())
                  : new AcquireResult.Lost(OwnerSql.current(session, resource));
            },
            deadline);
  }

  @Override
  public RecordResult record(FencingToken token, String action, Bytes value, Deadline deadline) {
    return database.get().write(session -> record(session, token, action, value), deadline);
  }

  private static RecordResult record(
      Session session, FencingToken token, String action, Bytes value) throws SQLException {
    int rows =
        session.update(
            "INSERT INTO owned_actions"
                + " (kind, subject, action, owner, epoch, generation, token, value)"
                + " SELECT ?, ?, ?, ?, ?, ?, ?, ?"
                + FencingTokens.lockingClause(token.kind())
                + " ON CONFLICT (kind, subject, action) DO NOTHING",
            token.kind().name(),
            token.subject(),
            action,
            token.owner(),
            token.epoch(),
            token.generation(),
            token.id(),
            value,
            token.subject(),
            token.id());
    if (rows == 1) {
      return RecordResult.RECORDED;
    }
    // Check even if the token is now stale: an earlier attempt may have recorded the action.
    return OwnerSql.isRecorded(session, token, action)
        ? RecordResult.EXISTING
        : RecordResult.FENCED;
  }

  @Override
  public List<Action> actions(
      FencingToken.Kind kind, String subject, long after, int limit, Deadline deadline) {
    return database
        .get()
        .read(session -> OwnerSql.actions(session, kind, subject, after, limit), deadline);
  }

  @Override
  public int purge(FencingToken token, long upTo, int limit, Deadline deadline) {
    return database
        .get()
        .write(
            session ->
                FencingTokens.lockIfCurrent(session, token)
                    ? OwnerSql.purge(session, token, upTo, limit)
                    : 0,
            deadline);
  }
}
