package io.stillpoint.postgres.database;

import java.sql.Connection;
import java.sql.SQLException;

/** Inspects and prepares a database before its pool opens. */
public final class DatabaseSetup {
  private static final int MIN_MAJOR_VERSION = 14;

  /**
   * Limits each statement that prepares the schema. Its commit could wait forever for a standby.
   */
  private static final int SETUP_TIMEOUT_MILLIS = 10_000;

  private DatabaseSetup() {}

  /**
   * Finds the primary, checks it and migrates its schema. Returns the source of its connections.
   */
  static ConnectionFactory prepare(
      String instance, Address address, PrimaryMark primary, DatabaseWatch watch, UpgradeGate gate)
      throws DatabaseException {
    ConnectionFactory factory = findPrimary(instance, address, primary);
    SessionPooling.require(factory, address);
    try (Connection connection = factory.open()) {
      connection.setNetworkTimeout(Runnable::run, SETUP_TIMEOUT_MILLIS);
      requireUsable(connection, address);
      watch.prepareToCommit(connection);
      Migrations.apply(connection, address, gate);
      return factory;
    } catch (SQLException e) {
      throw SqlErrors.connectionFailure(e, address);
    }
  }

  /**
   * Returns whether the schema has Stillpoint's tables. Changes nothing.
   *
   * @throws DatabaseException if the database is unreachable or unusable
   */
  public static boolean isInitialized(String instance, Address address, PrimaryMark primary)
      throws DatabaseException {
    try (Connection connection = findPrimary(instance, address, primary).openStateless()) {
      return Migrations.hasSchema(connection, address);
    } catch (SQLException e) {
      throw SqlErrors.connectionFailure(e, address);
    }
  }

  /**
   * Checks that a database is empty or has a supported format. Changes nothing.
   *
   * @throws DatabaseException if it has another format, or is unreachable or unusable
   */
  public static void requireReadable(String instance, Address address, PrimaryMark primary)
      throws DatabaseException {
    try (Connection connection = findPrimary(instance, address, primary).openStateless()) {
      // A transaction, because a pooler may share this session.
      connection.setAutoCommit(false);
      OwnerRole.acquirePrivileges(connection, address);
      requireUsable(connection, address);
      if (Migrations.hasSchema(connection, address)) {
        Migrations.readableVersion(connection, address);
      }
      connection.rollback();
    } catch (SQLException e) {
      throw SqlErrors.connectionFailure(e, address);
    }
  }

  private static ConnectionFactory findPrimary(String instance, Address address, PrimaryMark mark)
      throws DatabaseException {
    ConnectionFactory factory = new ConnectionFactory(instance, address, mark);
    try {
      factory.primaries().search();
      return factory;
    } catch (SQLException e) {
      throw SqlErrors.connectionFailure(e, address);
    }
  }

  private static void requireUsable(Connection connection, Address address)
      throws SQLException, DatabaseException {
    if (connection.getMetaData().getDatabaseMajorVersion() < MIN_MAJOR_VERSION) {
      throw new DatabaseException(
          "The "
              + address.location()
              + " runs PostgreSQL "
              + connection.getMetaData().getDatabaseProductVersion()
              + "; "
              + MIN_MAJOR_VERSION
              + " is the oldest supported version. Upgrade the database server.",
          false,
          null);
    }
    String encoding = Sql.queryText(connection, "SHOW server_encoding");
    if (!encoding.equals("UTF8")) {
      throw new DatabaseException(
          "The "
              + address.location()
              + " is encoded in "
              + encoding
              + ": use a database encoded in UTF8.",
          false,
          null);
    }
    OwnerRole.requireAccess(connection, address);
  }
}
