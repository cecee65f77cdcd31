package io.stillpoint.postgres.database;

import java.sql.Connection;
import java.sql.SQLException;
import org.postgresql.PGConnection;

/**
 * Detects a connection pooler that shares sessions between clients, such as PgBouncer in
 * transaction mode. The backend needs a session for each connection, because it relies on session
 * settings, prepared statements and advisory locks.
 */
final class SessionPooling {
  /** Repeats the check, because other clients' traffic can hide the sharing in a single round. */
  private static final int ROUNDS = 5;

  private SessionPooling() {}

  /**
   * Checks that each connection has its own session. Leaves no state in the sessions, which other
   * applications may be using.
   *
   * @throws DatabaseException if sessions are shared or the database is unreachable
   */
  static void require(ConnectionFactory factory, Address address) throws DatabaseException {
    try (Connection connection = factory.openStateless()) {
      if (isPooled(connection) && sharesSession(connection, factory)) {
        throw new DatabaseException(
            "The "
                + address.location()
                + " is behind a connection pooler in transaction or statement mode: set"
                + " pool_mode=session for this database, or connect to PostgreSQL directly.",
            false,
            null);
      }
    } catch (SQLException e) {
      throw SqlErrors.connectionFailure(e, address);
    }
  }

  /** Recognizes a pooler by the made-up process ID that it reports at login. */
  private static boolean isPooled(Connection connection) throws SQLException {
    return backendPid(connection) != connection.unwrap(PGConnection.class).getBackendPID();
  }

  private static boolean sharesSession(Connection connection, ConnectionFactory factory)
      throws SQLException {
    try (Connection other = factory.openStateless()) {
      for (int round = 0; round < ROUNDS; round++) {
        int pid = backendPid(connection);
        // A round-robin pooler fails the first comparison, and a last-in-first-out one the second.
        if (backendPid(connection) != pid || backendPid(other) == pid) {
          return true;
        }
      }
      return false;
    }
  }

  /** Returns the ID of the PostgreSQL process that serves the connection, even behind a pooler. */
  static int backendPid(Connection connection) throws SQLException {
    return Integer.parseInt(Sql.queryText(connection, "SELECT pg_backend_pid()::text"));
  }
}
