package io.stillpoint.postgres.database;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * Installs the SQL function {@code items('Music')}, which shows a table's items as JSON for manual
 * inspection. Unlike a view, a function does not prevent a relation from being dropped (see
 * docs/decisions/postgres-layout.md). It is not part of the stored format: each server replaces it
 * at startup. Only 0.1.0, whose function fails on checksums, cannot, because PostgreSQL does not
 * let it remove the default of {@code name}.
 */
final class ItemsFunction {
  private static final String SQL =
      "CREATE OR REPLACE FUNCTION items(name text DEFAULT NULL, most bigint DEFAULT NULL,"
          + " account text DEFAULT '000000000000') RETURNS SETOF json"
          + " LANGUAGE plpgsql STABLE SET search_path FROM CURRENT AS $$\n"
          + "DECLARE id text := (SELECT t.id FROM tables t"
          + " WHERE t.account = items.account AND t.name = items.name);\n"
          + "BEGIN\n"
          + "  IF id IS NULL AND name ~ '^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$' THEN\n"
          + "    id := name;\n"
          + "  END IF;\n"
          + "  IF id IS NULL THEN\n"
          + "    RAISE undefined_table USING MESSAGE = format('no table %L', name),\n"
          + "      HINT = 'In a database without the catalog, give the TableId that"
          + " table:describe shows.';\n"
          + "  END IF;\n"
          // The JSON follows the header of 9 bytes, unless the engine has put 8 bytes of a checksum
          // before it and 12 after it. See docs/internals/format.md.
          + "  RETURN QUERY EXECUTE format('SELECT convert_from(CASE substr(v, 10, 1)"
          + " WHEN ''{'' THEN substr(v, 10) ELSE substr(v, 18, length(v) - 29) END"
          + ", ''UTF8'')::json FROM %I ORDER BY p, t LIMIT $1',"
          + " 't_' || replace(id, '-', '') || '_items') USING most;\n"
          + "END $$";

  private ItemsFunction() {}

  /**
   * Creates or replaces the function in the connection's schema, within the caller's transaction.
   */
  static void install(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(SQL);
    }
  }
}
