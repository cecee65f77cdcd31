package io.stillpoint.postgres.database;

import io.stillpoint.support.schema.FormatRange;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and upgrades the schema. Each migration runs in one transaction under an advisory lock,
 * so it is applied once even if several servers start together.
 */
final class Migrations {
  /**
   * The statements that upgrade the schema by one version.
   *
   * @param version the resulting version
   */
  record Migration(int version, List<String> statements) {}

  private static final Logger LOG = LoggerFactory.getLogger(Migrations.class);

  /** The version of a schema whose {@code migrations} table is empty. */
  static final int NO_VERSION = 0;

  /** The first key of the migration lock. The second key is a hash of the schema name. */
  private static final int LOCK_CLASS = 0x5374506D;

  /**
   * Likewise for the lock that each session of a serving instance shares, and that an upgrade needs
   * exclusively. Later releases find this one's sessions by it, so it must never change.
   */
  private static final int USAGE_LOCK_CLASS = 0x53745055;

  /**
   * Writes one row for each element of its arrays, and returns the write IDs of those that it has
   * applied. Each statement in it takes a new snapshot, so the fence is read after the lock. The
   * arrays from p to v are the columns of a relation, and x has the expected write IDs.
   */
  private static final String WRITE_ITEMS =
      """
      CREATE FUNCTION write_items(relations text[], statements text[], tables uuid[],
          revisions bigint[], table_locks bigint[], stripes bigint[], exclusive boolean[],
          p bytea[], t bytea[], d bytea[], w bytea[], v bytea[], x bytea[], lock_millis text)
      RETURNS SETOF bytea LANGUAGE plpgsql AS $$
      DECLARE written bigint;
      BEGIN
        PERFORM set_config('lock_timeout', lock_millis, true);
        FOR i IN 1 .. cardinality(relations) LOOP
          EXECUTE 'LOCK TABLE ' || relations[i] || ' IN ROW EXCLUSIVE MODE';
          PERFORM FROM fence f
            WHERE f.table_id = tables[i] AND f.revision = revisions[i] AND f.state = 'LIVE';
          CONTINUE WHEN NOT FOUND;
          CONTINUE WHEN NOT pg_try_advisory_xact_lock_shared(table_locks[i]);
          CONTINUE WHEN NOT (CASE WHEN exclusive[i] THEN pg_try_advisory_xact_lock(stripes[i])
            ELSE pg_try_advisory_xact_lock_shared(stripes[i]) END);
          EXECUTE statements[i] USING p[i], t[i], d[i], w[i], v[i], x[i];
          GET DIAGNOSTICS written = ROW_COUNT;
          IF written > 0 THEN
            RETURN NEXT w[i];
          END IF;
        END LOOP;
      END $$\
      """;

  private static final List<String> INITIAL_SCHEMA =
      List.of(
          "CREATE TABLE meta (name text PRIMARY KEY, value text NOT NULL)",
          "CREATE TABLE tables (id uuid PRIMARY KEY, account text COLLATE \"C\" NOT NULL,"
              + " name text COLLATE \"C\" NOT NULL, revision bigint NOT NULL,"
              + " state text NOT NULL, spaces integer[] NOT NULL,"
              + " document bytea NOT NULL, UNIQUE (account, name))",
          "CREATE TABLE fence (table_id uuid PRIMARY KEY, revision bigint NOT NULL,"
              + " state text NOT NULL, spaces integer[] NOT NULL)",
          "CREATE TABLE reclaim (relation text PRIMARY KEY, table_id uuid NOT NULL,"
              + " due timestamptz NOT NULL)",
          "CREATE INDEX reclaim_by_table ON reclaim (table_id)",
          "CREATE TABLE revisions (collection text COLLATE \"C\" NOT NULL,"
              + " key text COLLATE \"C\" NOT NULL, revision bigint NOT NULL,"
              + " value bytea NOT NULL, PRIMARY KEY (collection, key))",
          "CREATE TABLE revision_ledger ("
              + "revision bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,"
              + " collection text NOT NULL, key text NOT NULL, action text NOT NULL)",
          "CREATE TABLE intents (sequence bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,"
              + " key text NOT NULL UNIQUE, scope text NOT NULL, kind text NOT NULL,"
              + " payload bytea NOT NULL, active boolean NOT NULL,"
              + " result bytea NOT NULL)",
          "CREATE UNIQUE INDEX one_active_intent ON intents (scope) WHERE active",
          "CREATE TABLE recovery_epoch (one boolean PRIMARY KEY CHECK (one),"
              + " number bigint NOT NULL, incarnation text NOT NULL,"
              + " identity text NOT NULL)",
          "CREATE TABLE owners (resource text COLLATE \"C\" PRIMARY KEY,"
              + " owner text NOT NULL, epoch bigint NOT NULL, generation bigint NOT NULL,"
              + " token text NOT NULL)",
          "CREATE TABLE owned_actions ("
              + "sequence bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,"
              + " kind text NOT NULL, subject text COLLATE \"C\" NOT NULL,"
              + " action text COLLATE \"C\" NOT NULL, owner text NOT NULL,"
              + " epoch bigint NOT NULL, generation bigint NOT NULL, token text NOT NULL,"
              + " value bytea NOT NULL, UNIQUE (kind, subject, action))",
          "CREATE INDEX actions_in_order ON owned_actions (kind, subject, sequence)",
          "CREATE TABLE jobs (sequence bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,"
              + " id text COLLATE \"C\" NOT NULL UNIQUE, queue text COLLATE \"C\" NOT NULL,"
              + " payload bytea NOT NULL, state text NOT NULL, due timestamptz NOT NULL,"
              + " owner text NOT NULL, epoch bigint NOT NULL, generation bigint NOT NULL,"
              + " token text NOT NULL, progress bytea NOT NULL,"
              + " cancelled boolean NOT NULL, result bytea NOT NULL)",
          "CREATE INDEX unfinished_jobs ON jobs (queue, sequence) WHERE state <> 'DONE'",
          "CREATE TABLE publications ("
              + "sequence bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,"
              + " id text COLLATE \"C\" NOT NULL UNIQUE,"
              + " name text COLLATE \"C\" NOT NULL UNIQUE, digest bytea NOT NULL,"
              + " epoch bigint NOT NULL, parts integer NOT NULL)",
          "CREATE TABLE publication_sources (publication text COLLATE \"C\" NOT NULL,"
              + " collection text COLLATE \"C\" NOT NULL, key text COLLATE \"C\" NOT NULL,"
              + " revision bigint NOT NULL, PRIMARY KEY (publication, collection, key))",
          "CREATE TABLE publication_parts (publication text COLLATE \"C\" NOT NULL,"
              + " number integer NOT NULL, value bytea NOT NULL,"
              + " PRIMARY KEY (publication, number))",
          "CREATE TABLE pending (table_id uuid PRIMARY KEY, revision bigint NOT NULL,"
              + " spaces integer[] NOT NULL, document bytea NOT NULL)",
          WRITE_ITEMS);

  /** The first creates the schema. Lower versions belong to builds whose databases are refused. */
  private static final List<Migration> ALL = List.of(new Migration(8, INITIAL_SCHEMA));

  private Migrations() {}

  /** Returns the schema version that this release writes, which is also the newest it can read. */
  static int latestVersion() {
    return ALL.getLast().version();
  }

  /**
   * Upgrades the schema to {@link #latestVersion}, creating it if necessary.
   *
   * @throws DatabaseException if the schema has an unsupported version or belongs to another
   *     application, or if it needs an upgrade and is in use or the gate refuses
   */
  static void apply(Connection connection, Address address, UpgradeGate gate)
      throws SQLException, DatabaseException {
    apply(connection, address, ALL, gate);
    installItemsFunction(connection, address);
  }

  /**
   * Installs {@link ItemsFunction}. The server does not depend on it, so a failure is only logged.
   */
  private static void installItemsFunction(Connection connection, Address address)
      throws SQLException {
    connection.setAutoCommit(false);
    try {
      lock(connection, address);
      OwnerRole.assume(connection, address);
      ItemsFunction.install(connection);
      connection.commit();
    } catch (SQLException e) {
      connection.rollback();
      LOG.warn(
          "Cannot install the optional function items() in the {}: {}",
          address.location(),
          e.getMessage());
    } finally {
      connection.setAutoCommit(true);
    }
  }

  static void apply(
      Connection connection, Address address, List<Migration> migrations, UpgradeGate gate)
      throws SQLException, DatabaseException {
    int target = migrations.getLast().version();
    boolean begun = false;
    for (Migration migration : migrations) {
      connection.setAutoCommit(false);
      try (Statement statement = connection.createStatement()) {
        lock(connection, address);
        OwnerRole.assume(connection, address);
        initializeSchema(connection, statement, address);
        int current = readableVersion(connection, address, migrations);
        if (current < migration.version()) {
          if (current != NO_VERSION) {
            requireUnused(connection, address, current, target);
            if (!begun) {
              requireConsent(gate, current, target);
            }
          }
          begun = true;
          for (String sql : migration.statements()) {
            statement.execute(sql);
          }
          statement.execute("INSERT INTO migrations VALUES (" + migration.version() + ", now())");
        }
        connection.commit();
      } catch (SQLException | DatabaseException | RuntimeException e) {
        connection.rollback();
        throw e;
      } finally {
        connection.setAutoCommit(true);
      }
    }
  }

  /**
   * Returns the statement that prevents upgrades until its session ends. The session must then call
   * {@link #requireLatest}, because an upgrade may have come first.
   */
  static String preventUpgrades(Address address) {
    return "SELECT pg_advisory_lock_shared" + usageLock(address);
  }

  private static String usageLock(Address address) {
    return "(" + USAGE_LOCK_CLASS + ", hashtext('" + address.schema() + "'))";
  }

  /** Does not wait for the lock, because the older servers' new sessions would queue behind it. */
  private static void requireUnused(Connection connection, Address address, int stored, int target)
      throws SQLException, DatabaseException {
    String tryLock = "SELECT pg_try_advisory_xact_lock" + usageLock(address) + "::text";
    if (!Boolean.parseBoolean(Sql.queryText(connection, tryLock))) {
      throw new DatabaseException(
          ("This version must upgrade %s from schema version %s to %s, but older servers still use"
                  + " it. Stop them; backend:list then says how to confirm the upgrade"
                  + " (see docs/operating/upgrading.md).")
              .formatted(address.location(), stored, target),
          true,
          null);
    }
  }

  /** Keeps a running server from a schema that was upgraded, or restored in another version. */
  static void requireLatest(Connection connection, Address address)
      throws SQLException, DatabaseException {
    int version = readableVersion(connection, address);
    if (version == NO_VERSION) {
      throw new DatabaseException(
          "The "
              + address.location()
              + " has no format number, as during a restore. The instance reconnects automatically.",
          true,
          null);
    } else if (version < latestVersion()) {
      throw new OutdatedSchemaException(address, version);
    }
  }

  /** A refusal counts as an outage, so that a starting server waits for the confirmation. */
  private static void requireConsent(UpgradeGate gate, int stored, int target)
      throws DatabaseException {
    Optional<String> refusal = gate.refusal(stored, target);
    if (refusal.isPresent()) {
      throw new DatabaseException(refusal.get(), true, null);
    }
  }

  private static void lock(Connection connection, Address address) throws SQLException {
    try (PreparedStatement lock =
        connection.prepareStatement("SELECT pg_advisory_xact_lock(?, hashtext(?))")) {
      lock.setInt(1, LOCK_CLASS);
      lock.setString(2, address.schema());
      lock.execute();
    }
  }

  /**
   * Creates the schema if it is missing, and the {@code migrations} table if the schema is empty.
   */
  private static void initializeSchema(Connection connection, Statement statement, Address address)
      throws SQLException, DatabaseException {
    if (count(connection, "SELECT count(*) FROM pg_namespace WHERE nspname = ?", address) == 0) {
      statement.execute("CREATE SCHEMA " + address.schema());
    }
    String relations =
        "SELECT count(*) FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace"
            + " WHERE n.nspname = ?";
    if (count(connection, relations, address) == 0) {
      statement.execute(
          "CREATE TABLE migrations (version integer PRIMARY KEY, applied timestamptz NOT NULL)");
    } else if (count(connection, relations + " AND c.relname = 'migrations'", address) == 0) {
      throw new DatabaseException(
          "The "
              + address.location()
              + " contains tables that do not belong to Stillpoint: configure another schema.",
          false,
          null);
    }
  }

  /** Returns whether the schema has Stillpoint's tables. Needs no privileges. */
  static boolean hasSchema(Connection connection, Address address) throws SQLException {
    return Sql.queryText(connection, "SELECT min(tablename)" + fromFirstTable(address)) != null;
  }

  /** Selects the table that every initialized schema has. */
  static String fromFirstTable(Address address) {
    return " FROM pg_tables WHERE tablename = 'migrations' AND schemaname = '"
        + address.schema()
        + "'";
  }

  private static long count(Connection connection, String sql, Address address)
      throws SQLException {
    try (PreparedStatement select = connection.prepareStatement(sql)) {
      select.setString(1, address.schema());
      try (ResultSet rows = select.executeQuery()) {
        rows.next();
        return rows.getLong(1);
      }
    }
  }

  /**
   * Returns the version of an existing schema, or {@link #NO_VERSION}. Changes nothing.
   *
   * @throws DatabaseException if this release can neither read nor migrate that version
   */
  static int readableVersion(Connection connection, Address address)
      throws SQLException, DatabaseException {
    return readableVersion(connection, address, ALL);
  }

  private static int readableVersion(
      Connection connection, Address address, List<Migration> migrations)
      throws SQLException, DatabaseException {
    String stored =
        Sql.queryText(connection, "SELECT max(version) FROM " + address.schema() + ".migrations");
    if (stored == null) {
      return NO_VERSION;
    }
    int version = Integer.parseInt(stored);
    FormatRange readable =
        new FormatRange(migrations.get(0).version(), migrations.getLast().version());
    Optional<String> refusal = readable.refusal("The " + address.location(), version);
    if (refusal.isPresent()) {
      throw new DatabaseException(refusal.get(), false, null);
    }
    return version;
  }
}
