package io.stillpoint.sqlite.database;

import io.stillpoint.support.schema.FormatRange;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * Creates and upgrades the schema (COORD-6). Each migration is one transaction that takes the write
 * lock before it checks the version. Concurrent runners therefore apply each version once, and a
 * crash leaves no partial migration.
 */
public final class Migrations {
  /** The statements that produce one schema version. */
  public record Migration(int version, List<String> statements) {
    public Migration {
      statements = List.copyOf(statements);
    }
  }

  /** The {@code PRAGMA application_id} of a Stillpoint database: "StPt" in ASCII. */
  static final int APPLICATION_ID = 0x53745074;

  /** The version of a database before its first migration. */
  private static final int NO_VERSION = 0;

  private static final List<String> INITIAL_SCHEMA =
      List.of(
          "CREATE TABLE meta (name TEXT PRIMARY KEY, value TEXT NOT NULL) WITHOUT ROWID",
          "CREATE TABLE tables ("
              + "number INTEGER PRIMARY KEY AUTOINCREMENT, id TEXT NOT NULL UNIQUE,"
              + " account TEXT NOT NULL, name TEXT NOT NULL, revision INTEGER NOT NULL,"
              + " state TEXT NOT NULL, spaces TEXT NOT NULL, document BLOB NOT NULL,"
              + " UNIQUE (account, name))",
          "CREATE TABLE reclaim (relation TEXT PRIMARY KEY, table_number INTEGER NOT NULL)"
              + " WITHOUT ROWID",
          "CREATE TABLE revisions (collection TEXT NOT NULL, key TEXT NOT NULL,"
              + " revision INTEGER NOT NULL, value BLOB NOT NULL,"
              + " PRIMARY KEY (collection, key)) WITHOUT ROWID",
          "CREATE TABLE revision_ledger (revision INTEGER PRIMARY KEY AUTOINCREMENT,"
              + " collection TEXT NOT NULL, key TEXT NOT NULL, action TEXT NOT NULL)",
          "CREATE TABLE intents (sequence INTEGER PRIMARY KEY AUTOINCREMENT,"
              + " key TEXT NOT NULL UNIQUE, scope TEXT NOT NULL, kind TEXT NOT NULL,"
              + " payload BLOB NOT NULL, active INTEGER NOT NULL, result BLOB NOT NULL)",
          "CREATE UNIQUE INDEX one_active_intent ON intents (scope) WHERE active = 1",
          "CREATE TABLE recovery_epoch (one INTEGER PRIMARY KEY CHECK (one = 1),"
              + " number INTEGER NOT NULL, incarnation TEXT NOT NULL)",
          "CREATE TABLE owners (resource TEXT PRIMARY KEY, owner TEXT NOT NULL,"
              + " epoch INTEGER NOT NULL, generation INTEGER NOT NULL,"
              + " token TEXT NOT NULL) WITHOUT ROWID",
          "CREATE TABLE owned_actions (sequence INTEGER PRIMARY KEY AUTOINCREMENT,"
              + " kind TEXT NOT NULL, subject TEXT NOT NULL, action TEXT NOT NULL,"
              + " owner TEXT NOT NULL, epoch INTEGER NOT NULL,"
              + " generation INTEGER NOT NULL, token TEXT NOT NULL, value BLOB NOT NULL,"
              + " UNIQUE (kind, subject, action))",
          "CREATE TABLE jobs (sequence INTEGER PRIMARY KEY AUTOINCREMENT,"
              + " id TEXT NOT NULL UNIQUE, queue TEXT NOT NULL, payload BLOB NOT NULL,"
              + " state TEXT NOT NULL, due INTEGER NOT NULL, owner TEXT NOT NULL,"
              + " epoch INTEGER NOT NULL, generation INTEGER NOT NULL,"
              + " token TEXT NOT NULL, progress BLOB NOT NULL,"
              + " cancelled INTEGER NOT NULL, result BLOB NOT NULL)",
          "CREATE INDEX unfinished_jobs ON jobs (queue, sequence) WHERE state <> 'DONE'",
          "CREATE TABLE publications (sequence INTEGER PRIMARY KEY AUTOINCREMENT,"
              + " id TEXT NOT NULL UNIQUE, name TEXT NOT NULL UNIQUE,"
              + " digest BLOB NOT NULL, epoch INTEGER NOT NULL, parts INTEGER NOT NULL)",
          "CREATE TABLE publication_sources (publication TEXT NOT NULL,"
              + " collection TEXT NOT NULL, key TEXT NOT NULL, revision INTEGER NOT NULL,"
              + " PRIMARY KEY (publication, collection, key)) WITHOUT ROWID",
          "CREATE TABLE publication_parts (publication TEXT NOT NULL,"
              + " number INTEGER NOT NULL, value BLOB NOT NULL,"
              + " PRIMARY KEY (publication, number))");

  /** The first creates the schema. Lower versions belong to builds whose databases are refused. */
  private static final List<Migration> ALL = List.of(new Migration(4, INITIAL_SCHEMA));

  private Migrations() {}

  /** Returns the schema version that this code writes, which is also the newest it can read. */
  public static int newest() {
    return ALL.getLast().version();
  }

  /**
   * Checks, without modifying it, that a database is empty or has a supported Stillpoint schema.
   *
   * @return true if it has a schema, false if it is empty
   * @throws DatabaseException if another program wrote it, or its format is not supported
   */
  static boolean checkSchema(Connection connection, String location)
      throws SQLException, DatabaseException {
    if (connection.queryLong("SELECT count(*) FROM sqlite_schema") == 0) {
      return false;
    }
    if (connection.queryLong("PRAGMA application_id") != APPLICATION_ID) {
      throw new DatabaseException(
          location + " is another program's SQLite database: use another path.", true, null);
    }
    requireReadable(version(connection), ALL, location);
    return true;
  }

  private static void requireReadable(int current, List<Migration> migrations, String location)
      throws DatabaseException {
    FormatRange readable =
        new FormatRange(migrations.get(0).version(), migrations.getLast().version());
    Optional<String> refusal = readable.refusal(location, current);
    if (refusal.isPresent()) {
      throw new DatabaseException(refusal.get(), true, null);
    }
  }

  /**
   * Upgrades a database to the {@link #newest} version.
   *
   * @param location identifies the database in error messages
   * @throws DatabaseException if its format is not supported
   */
  static void apply(Connection connection, String location) throws SQLException, DatabaseException {
    apply(connection, location, ALL);
  }

  static void apply(Connection connection, String location, List<Migration> migrations)
      throws SQLException, DatabaseException {

    for (Migration migration : migrations) {
      connection.execute("BEGIN IMMEDIATE");
      try {
        initializeIfEmpty(connection);
        int current = version(connection);
        if (current != NO_VERSION) {
          requireReadable(current, migrations, location);
        }
        if (current < migration.version()) {
          for (String statement : migration.statements()) {
            connection.executeOnce(statement);
          }
          checkForeignKeys(connection, migration.version());
          record(connection, migration.version());
        }
        connection.execute("COMMIT");
      } catch (SQLException | DatabaseException | RuntimeException e) {
        connection.rollback();
        throw e;
      }
    }
  }

  /**
   * Fails if a row refers to a missing parent. Connections do not enforce foreign keys, which lets
   * a migration rebuild a referenced table: SQLite's only way to add a constraint
   * (https://www.sqlite.org/lang_altertable.html#otheralter).
   */
  private static void checkForeignKeys(Connection connection, int version) throws SQLException {
    try (ResultSet violation = connection.prepare("PRAGMA foreign_key_check").executeQuery()) {
      if (violation.next()) {
        throw new SQLException(
            "Migration "
                + version
                + " would break a foreign key of table "
                + violation.getString(1)
                + ".");
      }
    }
  }

  /** Marks an empty database as Stillpoint's, inside the first migration's transaction. */
  private static void initializeIfEmpty(Connection connection) throws SQLException {
    if (connection.queryLong("SELECT count(*) FROM sqlite_schema") == 0) {
      connection.executeOnce("PRAGMA application_id=" + APPLICATION_ID);
      connection.executeOnce(
          "CREATE TABLE migrations (version INTEGER PRIMARY KEY, applied TEXT NOT NULL)");
    }
  }

  private static int version(Connection connection) throws SQLException {
    return (int) connection.queryLong("SELECT coalesce(max(version), 0) FROM migrations");
  }

  private static void record(Connection connection, int version) throws SQLException {
    connection.update("INSERT INTO migrations VALUES (?, datetime('now'))", version);
  }
}
