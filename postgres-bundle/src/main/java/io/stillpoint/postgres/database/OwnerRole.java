package io.stillpoint.postgres.database;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/**
 * Gives all objects of a schema one owner, whichever role logs in (HA-2). PostgreSQL would give
 * each to the login that creates it, and the next login of a rotation could not use it.
 *
 * <p>A session acts as the owner only to create objects, unless its login does not inherit the
 * owner's privileges. As the owner, it can neither see nor cancel the other sessions of its login.
 */
public final class OwnerRole {
  /** Selects the owner of the first relation that Stillpoint creates in the schema {@code n}. */
  private static final String ESTABLISHED =
      "(SELECT relowner FROM pg_class WHERE relname = 'migrations' AND relnamespace = n.oid)";

  /**
   * Follows SELECT or PERFORM, and lasts until the transaction ends. Does nothing unless the login
   * may act as the owner, and the owner may create objects.
   */
  private static final String ASSUME =
      """
      set_config('role', r.rolname, true)
      FROM pg_database d LEFT JOIN pg_namespace n ON n.nspname = current_schema()
      JOIN pg_roles r ON r.oid = coalesce(%s,
        nullif(n.nspowner, 'pg_database_owner'::regrole::oid), d.datdba)
      WHERE d.datname = current_database()
      AND pg_has_role(session_user, r.oid, CASE
        WHEN current_setting('server_version_num')::integer < 160000 THEN 'MEMBER' ELSE 'SET' END)
      AND coalesce(
        has_schema_privilege(r.oid, n.oid, 'USAGE') AND has_schema_privilege(r.oid, n.oid, 'CREATE'),
        has_database_privilege(r.oid, d.oid, 'CREATE'))\
      """
          .formatted(ESTABLISHED);

  private static final String SELECT_INACCESSIBLE =
      """
      SELECT c.relowner::regrole::text, quote_ident(current_user)
      FROM pg_namespace n JOIN pg_class c ON c.relnamespace = n.oid AND c.relname = 'migrations'
      WHERE n.nspname = '%s'
      AND NOT (has_schema_privilege(n.oid, 'USAGE') AND has_table_privilege(c.oid, 'SELECT'))\
      """;

  private static final String SELECT_STRAYS =
      """
      SELECT c.relowner::regrole::text AS stray, r.oid::regrole::text AS owner, count(*) AS relations,
        min(c.relname::text) AS example, bool_and(pg_has_role(c.relowner, r.oid, 'MEMBER')) AS keeps_access
      FROM pg_namespace n
      JOIN pg_roles r ON r.oid = coalesce((SELECT oid FROM pg_roles WHERE rolname = ?), %s)
      JOIN pg_class c ON c.relnamespace = n.oid AND c.relkind = 'r'
      WHERE n.nspname = ? AND NOT pg_has_role(r.oid, c.relowner, 'USAGE')
      GROUP BY 1, 2 ORDER BY 1\
      """
          .formatted(ESTABLISHED);

  private OwnerRole() {}

  /** Returns a statement that runs the given one as the owner of the existing relations. */
  public static String asOwner(String statement) {
    return "DO $$ DECLARE previous text := current_setting('role'); BEGIN PERFORM %s; %s; PERFORM set_config('role', previous, true); END $$"
        .formatted(ASSUME, statement);
  }

  /**
   * Acts as the owner until the transaction ends. The owner of a new schema's objects is the
   * configured role, or else the owner of the schema or of the database.
   */
  static void assume(Connection connection, Address address) throws SQLException {
    boolean configured =
        !address.ownerRole().isEmpty() && !Migrations.hasSchema(connection, address);
    try (Statement statement = connection.createStatement()) {
      statement.execute(
          configured ? "SET LOCAL ROLE \"" + address.ownerRole() + "\"" : "SELECT " + ASSUME);
    }
  }

  /**
   * Gives a login the configured role's privileges, unless it inherits them. They last for the open
   * transaction or, in auto-commit mode, for the session.
   *
   * @throws SQLException as for a failed login, if the login is not a member of that role
   */
  static void acquirePrivileges(Connection connection, Address address) throws SQLException {
    if (address.ownerRole().isEmpty()) {
      return;
    }
    try (Statement statement = connection.createStatement()) {
      statement.execute(
          "SELECT set_config('role', '%1$s', %2$s) WHERE NOT pg_has_role('%1$s', 'USAGE')"
              .formatted(address.ownerRole(), !connection.getAutoCommit()));
    } catch (SQLException e) {
      if (SqlErrors.isTransient(e)) {
        throw e;
      }
      throw new SQLException(
          "it cannot act as the owner role: correct ownerRole, or run GRANT \"%s\" TO \"%s\". %s"
              .formatted(
                  address.ownerRole(), connection.getMetaData().getUserName(), e.getMessage()),
          SqlErrors.INVALID_ROLE,
          e);
    }
  }

  /** Throws if the schema belongs to a role whose privileges the session lacks. */
  static void requireAccess(Connection connection, Address address)
      throws SQLException, DatabaseException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(SELECT_INACCESSIBLE.formatted(address.schema()))) {
      if (row.next()) {
        throw new DatabaseException(
            ("The %1$s belongs to role %2$s, whose privileges role %3$s lacks. Run GRANT %2$s TO %3$s,"
                    + " and set ownerRole if that login has NOINHERIT. Or choose a role that every login is or"
                    + " belongs to, and run REASSIGN OWNED BY %2$s TO that role in this database.")
                .formatted(address.location(), row.getString(1), row.getString(2)),
            false,
            null);
      }
    }
  }

  /** Returns a warning for each role that has relations which the owner cannot use. */
  static List<String> findStrays(Connection connection, Address address) throws SQLException {
    List<String> warnings = new ArrayList<>();
    Sql sql = new Sql().append(SELECT_STRAYS).bind(address.ownerRole()).bind(address.schema());
    try (PreparedStatement select = sql.prepare(connection);
        ResultSet row = select.executeQuery()) {
      while (row.next()) {
        warnings.add(describeStray(row, address));
      }
    }
    return warnings;
  }

  private static String describeStray(ResultSet row, Address address) throws SQLException {
    String stray = row.getString("stray");
    String owner = row.getString("owner");
    String precaution =
        row.getBoolean("keeps_access")
            ? ""
            : " If a server logs in as %1$s, first run GRANT %2$s TO %1$s, or that server loses its access."
                .formatted(stray, owner);
    return ("Role %1$s, not %2$s, owns %3$s of the relations in the %4$s, so requests can fail under"
            + " another login.%5$s In that database, run ALTER TABLE %6$s.%7$s OWNER TO %2$s, and likewise for"
            + " any others. If %1$s is only for Stillpoint, REASSIGN OWNED BY %1$s TO %2$s moves them all.")
        .formatted(
            stray,
            owner,
            row.getLong("relations"),
            address.location(),
            precaution,
            address.schema(),
            row.getString("example"));
  }
}
