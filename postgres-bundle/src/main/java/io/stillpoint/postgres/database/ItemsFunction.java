package io.stillpoint.postgres.database;

import io.stillpoint.api.storage.EntryHeader;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * Installs the SQL function {@code items('Music')}, which shows a table's items as JSON for manual
 * inspection. Unlike a view, a function does not prevent a relation from being dropped (see
 * docs/decisions/postgres-layout.md). It is not part of the stored format: each server replaces it
 * at startup.
 */
final class ItemsFunction {
  private static final String SQL =
      "CREATE OR REPLACE FUNCTION items(name text, most bigint DEFAULT NULL,"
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
          + "  RETURN QUERY EXECUTE format('SELECT convert_from(substr(v, "
          + (EntryHeader.LENGTH + 1)
          + "), ''UTF8'')::json FROM %I ORDER BY p, t LIMIT $1',"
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
