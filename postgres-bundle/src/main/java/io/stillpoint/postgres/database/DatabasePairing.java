package io.stillpoint.postgres.database;

import io.stillpoint.api.storage.Deadline;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;

/**
 * Permanently links a catalog database to its data database, to detect misconfiguration. On first
 * use, both store the same random ID in their {@code meta} tables.
 */
public final class DatabasePairing {
  private static final String CATALOG_OF = "catalog of";
  private static final String DATA_OF = "data of";
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private DatabasePairing() {}

  /**
   * Checks that a database can be used with the shared layout.
   *
   * @throws DatabaseException if it belongs to a pair
   */
  public static void requireUnpaired(Database database, String location) throws DatabaseException {
    Optional<String> half = database.read(DatabasePairing::half, Deadline.after(TIMEOUT));
    if (half.isPresent()) {
      throw new DatabaseException(
          "The "
              + location
              + " is the "
              + half.get()
              + " half of an instance with two databases: set both database and "
              + "catalogDatabase, or use another database.",
          false,
          null);
    }
  }

  /** Returns the name of the half that a database is, for a message, or empty if it is unpaired. */
  private static Optional<String> half(Session session) throws SQLException {
    if (value(session, CATALOG_OF).isPresent()) {
      return Optional.of("catalog");
    }
    return value(session, DATA_OF).map(pairId -> "data");
  }

  /**
   * Pairs two empty databases, or verifies an existing pair.
   *
   * @throws DatabaseException if either belongs to another pair or is in use with the shared layout
   */
  public static void pairOrVerify(
      Database catalog, String catalogLocation, Database data, String dataLocation)
      throws DatabaseException {
    requireEmptyOrInRole(catalog, CATALOG_OF, catalogLocation);
    requireEmptyOrInRole(data, DATA_OF, dataLocation);
    String pairId =
        catalog.write(
            session -> putIfAbsent(session, CATALOG_OF, UUID.randomUUID().toString()),
            Deadline.after(TIMEOUT));
    String storedId =
        data.write(session -> putIfAbsent(session, DATA_OF, pairId), Deadline.after(TIMEOUT));
    if (!pairId.equals(storedId)) {
      throw new DatabaseException(
          "The "
              + dataLocation
              + " holds the data of another catalog, not of the "
              + catalogLocation
              + ": configure the two databases that were first used together.",
          false,
          null);
    }
  }

  /** Rejects a database that is already in use in another role or with the shared layout. */
  private static void requireEmptyOrInRole(Database database, String role, String location)
      throws DatabaseException {
    boolean usable =
        database.read(
            session -> value(session, role).isPresent() || isEmpty(session),
            Deadline.after(TIMEOUT));
    if (!usable) {
      throw new DatabaseException(
          "The "
              + location
              + " is already in use, but not as the "
              + role.substring(0, role.indexOf(' '))
              + " half of an instance with two databases: configure an empty database.",
          false,
          null);
    }
  }

  private static boolean isEmpty(Session session) throws SQLException {
    return session.isTrue(
        "SELECT NOT EXISTS (SELECT FROM meta) AND NOT EXISTS (SELECT FROM tables)"
            + " AND NOT EXISTS (SELECT FROM fence)");
  }

  private static String putIfAbsent(Session session, String role, String pairId)
      throws SQLException {
    session.update("INSERT INTO meta VALUES (?, ?) ON CONFLICT DO NOTHING", role, pairId);
    return value(session, role).orElseThrow();
  }

  private static Optional<String> value(Session session, String name) throws SQLException {
    String sql = "SELECT value FROM meta WHERE name = ?";
    return session.find(sql, row -> row.getString(1), name);
  }
}
