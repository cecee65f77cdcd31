package io.stillpoint.postgres;

import io.stillpoint.postgres.database.Address;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.stream.Stream;

/**
 * A dedicated PostgreSQL server that a test can stop and restart with the same port and data.
 * Prefer the faster, shared {@link TestServer} where possible.
 */
public final class RestartableServer implements AutoCloseable {
  private final Path folder;
  private int port;
  private EmbeddedPostgres server;

  private RestartableServer(Path folder, int port) {
    this.folder = folder;
    this.port = port;
  }

  /** Starts a server in a folder from {@link TestServer#folder}, keeping any data already there. */
  public static RestartableServer start(Path folder) throws IOException {
    RestartableServer server = new RestartableServer(folder, Ports.free());
    server.start();
    return server;
  }

  /**
   * Starts a standby from a copy of this server's folder. Stop this server first and restart it
   * afterward.
   */
  public RestartableServer standby(Path copy) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(folder.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
    Files.createFile(copy.resolve("standby.signal"));
    Files.writeString(
        copy.resolve("postgresql.auto.conf"),
        "primary_conninfo = 'host=localhost port=" + port + " user=postgres'\n",
        StandardOpenOption.APPEND);
    return start(copy);
  }

  /** Restarts this server on the port of another, which must be stopped. */
  public void replace(RestartableServer other) throws IOException {
    stop();
    port = other.port;
    start();
  }

  /** Opens a superuser connection. */
  public Connection connect(String database) throws SQLException {
    return TestServer.connect(port, database, "postgres");
  }

  /** Starts the stopped server. */
  public void start() throws IOException {
    server =
        TestServer.start(
            EmbeddedPostgres.builder()
                .setPort(port)
                .setDataDirectory(folder)
                .setCleanDataDirectory(false)
                .setServerConfig("fsync", "off"));
  }

  /** Stops the server and waits for it to exit. */
  public void stop() throws IOException {
    if (server != null) {
      server.close();
      server = null;
    }
  }

  public int port() {
    return port;
  }

  /** Returns the address of a database on this server. */
  public Address address(String database) {
    return TestServer.address(port, database);
  }

  @Override
  public void close() throws IOException {
    stop();
  }
}
