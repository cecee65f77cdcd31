package io.stillpoint.postgres.database;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a physical database by its system identifier, timeline and OID, in order to detect
 * restores. Loading a dump into a new database changes the OID. Recovering a base backup or
 * promoting a standby changes the timeline.
 */
final class DatabaseIdentity {
  private static final String SELECT =
      "SELECT s.system_identifier || '/' || left(pg_walfile_name(pg_current_wal_lsn()), 8) || '/'"
          + " || d.oid FROM pg_control_system() s, pg_database d"
          + " WHERE d.datname = current_database()";

  private DatabaseIdentity() {}

  /**
   * Rejects a standby, which accepts no writes and has no identity until it is promoted.
   *
   * @throws DatabaseException marked as unavailable, so that the instance waits for a promotion or
   *     for the primary
   */
  static void requirePrimary(Connection connection, Address address)
      throws SQLException, DatabaseException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("SELECT pg_is_in_recovery()")) {
      row.next();
      if (row.getBoolean(1)) {
        throw new DatabaseException(
            "The "
                + address.location()
                + " is a standby: connect to the primary, or promote the standby.",
            true,
            null);
      }
    }
  }

  static String of(Connection connection) throws SQLException {
    return Sql.queryText(connection, SELECT);
  }

  /**
   * Checks that a connection leads to the expected database.
   *
   * @param identity the expected identity, or null to accept any
   * @throws SQLException with SQLSTATE class 08 if the identity differs
   */
  static void require(Connection connection, @Nullable String identity) throws SQLException {
    if (identity != null && !identity.equals(of(connection))) {
      throw new SQLException(
          "the database was replaced or restored after this server connected to it", "08006");
    }
  }
}
