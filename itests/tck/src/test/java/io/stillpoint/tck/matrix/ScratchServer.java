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
 * A PostgreSQL server on which rows have databases of their own, made for a row and removed after
 * it. Nothing else there is written or read. Closing it removes what an ended run left.
 */
final class ScratchServer implements AutoCloseable {
  private final Address address;
  private final boolean own;
  private final String prefix =
      "stillpoint_contract_" + UUID.randomUUID().toString().substring(0, 8);
  private final Set<String> databases = ConcurrentHashMap.newKeySet();
  private int made;

  /**
   * @param address a database to log in to when others are made and removed, and how
   * @param own whether the server is the caller's alone: its superuser is asked, its processes are
   *     stopped and killed
   */
  ScratchServer(Address address, boolean own) {
    this.address = address;
    this.own = own;
  }

  boolean isOwn() {
    return own;
  }

  /** How a database of this server is reached. */
  Address address(String database) {
    return address(database, address.host(), address.port());
  }

  /** The same through another port of this machine. */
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

  /** To the database that was given. */
  Connection connect() throws SQLException {
    return connect(address);
  }

  Connection connect(String database) throws SQLException {
    return connect(address(database));
  }

  /** A plain connection: nothing of the backend but the driver and the address. */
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

  /** An empty database. */
  synchronized String create() throws SQLException {
    String name = prefix + "_" + ++made;
    databases.add(name);
    execute("CREATE DATABASE " + name + " ENCODING 'UTF8' TEMPLATE template0");
    return name;
  }

  /** Ends every session of a database and copies it. */
  void copy(String from, String to) throws SQLException {
    databases.add(to);
    execute(
        "SELECT pg_terminate_backend(pid, 20000) FROM pg_stat_activity WHERE datname = '"
            + from
            + "'");
    execute("CREATE DATABASE " + to + " TEMPLATE " + from);
  }

  /** Ends every session of a database and removes it. */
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
