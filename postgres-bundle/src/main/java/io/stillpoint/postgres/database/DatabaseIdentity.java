package io.stillpoint.postgres.database;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * Identifies the physical database behind a connection, in order to detect restores and failovers.
 *
 * @param system the system identifier, which a primary shares with its standbys and base backups
 * @param timeline rises when a standby is promoted or a base backup is recovered. A standby may
 *     report an earlier one than it is replaying.
 * @param oid changes when a dump is loaded into a new database
 * @param started when PostgreSQL started, or empty if there is only one host. It tells apart two
 *     hosts on one timeline, and reveals a restart, during which another may have been promoted.
 */
record DatabaseIdentity(String system, long timeline, long oid, boolean standby, String started) {
  private static final String SELECT =
      "SELECT s.system_identifier::text, CASE WHEN standby THEN greatest("
          + "(SELECT timeline_id FROM pg_control_checkpoint()),"
          + " (SELECT min_recovery_end_timeline FROM pg_control_recovery()))"
          + " ELSE ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::bigint END,"
          + " d.oid::bigint, standby, extract(epoch FROM pg_postmaster_start_time())::text"
          + " FROM pg_control_system() s, pg_is_in_recovery() standby, pg_database d"
          + " WHERE d.datname = current_database()";

  static DatabaseIdentity of(Connection connection, Address address) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(SELECT)) {
      row.next();
      return new DatabaseIdentity(
          row.getString(1),
          row.getLong(2),
          row.getLong(3),
          row.getBoolean(4),
          address.hasSeveralHosts() ? row.getString(5) : "");
    }
  }

  /** Returns the form in which {@link RecoveryEpoch} stores the identity. */
  String stored() {
    return "%s/%08X/%s".formatted(system, timeline, oid);
  }
}
