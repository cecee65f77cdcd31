package io.stillpoint.tck.matrix;

import io.stillpoint.postgres.database.Address;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Properties;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.postgresql.Driver;

/**
 * Creates and drops scratch databases on a PostgreSQL server, leaving its other databases
 * untouched. Closing drops any that remain.
 */
final class ScratchServer implements AutoCloseable {
  private final Address address;
  private final boolean dedicated;
  private final String prefix = newName();
  private final Set<String> databases = ConcurrentHashMap.newKeySet();
  private int created;

  /**
   * Wraps a running server.
   *
   * @param address an existing database from which to create and drop others
   * @param dedicated whether rows may act as superuser and pause or kill the server's processes
   */
  ScratchServer(Address address, boolean dedicated) {
    this.address = address;
    this.dedicated = dedicated;
  }

  /** Returns a random name by which an operator can recognize scratch data. */
  static String newName() {
    return "stillpoint_contract_" + UUID.randomUUID().toString().substring(0, 8);
  }

  boolean isDedicated() {
    return dedicated;
  }

  /** Returns the address of a database on this server. */
  Address address(String database) {
    return address(database, address.host(), address.port());
  }

  /** Returns the address of a database through a local proxy port. */
  Address through(int port, String database) {
    return address(database, "localhost", port);
  }

  private Address address(String database, String host, int port) {
    return new Address(
        host,
        port,
        database,
        address.user(),
        address.password(),
        "stillpoint",
        address.sslMode(),
        address.sslRootCertificate());
  }

  /** Connects to the database given at construction. */
  Connection connect() throws SQLException {
    return connect(address);
  }

  Connection connect(String database) throws SQLException {
    return connect(address(database));
  }

  /** Opens a plain JDBC connection, without the backend's pool or session settings. */
  static Connection connect(Address to) throws SQLException {
    Properties properties = new Properties();
    properties.setProperty("user", to.user());
    String password = to.resolvePassword();
    if (password != null) {
      properties.setProperty("password", password);
    }
    properties.setProperty("sslmode", to.sslMode());
    if (!to.sslRootCertificate().isEmpty()) {
      properties.setProperty("sslrootcert", to.sslRootCertificate());
    }
    return new Driver()
        .connect(
            "jdbc:postgresql://"
                + (to.host().contains(":") ? "[" + to.host() + "]" : to.host())
                + ":"
                + to.port()
                + "/"
                + URLEncoder.encode(to.database(), StandardCharsets.UTF_8),
            properties);
  }

  /** Creates an empty database and returns its name. */
  synchronized String create() throws SQLException {
    String name = prefix + "_" + ++created;
    databases.add(name);
    execute("CREATE DATABASE " + name + " ENCODING 'UTF8' TEMPLATE template0");
    return name;
  }

  /** Terminates a database's sessions and copies it. */
  void copy(String from, String to) throws SQLException {
    databases.add(to);
    execute(
        "SELECT pg_terminate_backend(pid, 20000) FROM pg_stat_activity WHERE datname = '"
            + from
            + "'");
    execute("CREATE DATABASE " + to + " TEMPLATE " + from);
  }

  /** Terminates a database's sessions and drops it. */
  void drop(String name) throws SQLException {
    execute("DROP DATABASE IF EXISTS " + name + " WITH (FORCE)");
    databases.remove(name);
  }

  private void execute(String sql) throws SQLException {
    try (Connection connection = connect(address);
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  @Override
  public void close() throws SQLException {
    for (String name : databases) {
      drop(name);
    }
  }
}
