package io.stillpoint.postgres;

import io.stillpoint.postgres.database.Address;
import io.stillpoint.support.config.SecretReference;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.Driver;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Properties;
import java.util.ServiceLoader;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Manages the PostgreSQL server that all tests in this JVM share. It starts on first use and stops
 * with the JVM. Servers left running by a killed JVM are cleaned up at the next start.
 */
public final class TestServer {
  private static final Path SERVERS = Path.of("target", "postgres-servers").toAbsolutePath();
  private static final AtomicInteger DATABASES = new AtomicInteger();
  private static final AtomicInteger FOLDERS = new AtomicInteger();
  private static EmbeddedPostgres server;

  private TestServer() {}

  private static synchronized EmbeddedPostgres server() {
    if (server == null) {
      try {
        Files.createDirectories(SERVERS);
        cleanUpAbandonedServers();
        server =
            start(
                EmbeddedPostgres.builder()
                    .setPort(Ports.free())
                    .setDataDirectory(SERVERS.resolve(Long.toString(ProcessHandle.current().pid())))
                    .setCleanDataDirectory(true)
                    .setServerConfig("max_connections", "200")
                    .setServerConfig("fsync", "off")
                    .setServerConfig("full_page_writes", "off"));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return server;
  }

  /**
   * Starts a server. The library needs the driver in DriverManager, from which the backend removes
   * it, so it is registered temporarily.
   */
  static EmbeddedPostgres start(EmbeddedPostgres.Builder builder) throws IOException {
    try {
      boolean removed = !org.postgresql.Driver.isRegistered();
      if (removed) {
        org.postgresql.Driver.register();
      }
      try {
        return builder.setPGStartupWait(Duration.ofMinutes(2)).start();
      } finally {
        if (removed) {
          org.postgresql.Driver.deregister();
        }
      }
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  private static void cleanUpAbandonedServers() throws IOException {
    try (Stream<Path> folders = Files.list(SERVERS)) {
      for (Path folder : folders.toList()) {
        String process = folder.getFileName().toString().replaceFirst("-.*", "");
        if (ProcessHandle.of(Long.parseLong(process)).isEmpty()) {
          Path claimed = folder();
          try {
            Files.move(folder, claimed);
          } catch (NoSuchFileException e) {
            // Another test JVM is already cleaning it up.
            continue;
          }
          cleanUpServer(claimed);
        }
      }
    }
  }

  private static void cleanUpServer(Path folder) throws IOException {
    Path pidFile = folder.resolve("postmaster.pid");
    if (Files.exists(pidFile)) {
      List<String> lines = Files.readAllLines(pidFile);
      ProcessHandle.of(Long.parseLong(lines.get(0)))
          .filter(process -> process.info().command().orElse("").contains("postgres"))
          .ifPresent(
              process -> {
                process.destroyForcibly();
                process.onExit().join();
              });
    }
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  /** Returns a new data folder for a dedicated server, covered by the same cleanup. */
  public static Path folder() {
    return SERVERS.resolve(ProcessHandle.current().pid() + "-" + FOLDERS.incrementAndGet());
  }

  public static int port() {
    return server().getPort();
  }

  /** Returns the product name and version, such as "PostgreSQL 17.11". */
  public static String version() {
    try (Connection connection = connect("postgres")) {
      DatabaseMetaData server = connection.getMetaData();
      return server.getDatabaseProductName() + " " + server.getDatabaseProductVersion();
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Opens a superuser connection that bypasses the backend. */
  public static Connection connect(String database) throws SQLException {
    return connect(port(), database, "postgres");
  }

  static Connection connect(int port, String database, String role) throws SQLException {
    Properties properties = new Properties();
    properties.setProperty("user", role);
    String url = "jdbc:postgresql://localhost:" + port + "/" + database;
    for (Driver driver : ServiceLoader.load(Driver.class)) {
      if (driver.acceptsURL(url)) {
        return driver.connect(url, properties);
      }
    }
    throw new IllegalStateException("no driver accepts " + url);
  }

  /** Runs a statement as the superuser. */
  public static void execute(String database, String sql) {
    try (Connection connection = connect(database);
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    } catch (SQLException e) {
      throw new IllegalStateException(sql, e);
    }
  }

  /** Creates an empty database and returns its name. */
  public static String createDatabase() {
    String name = "test" + DATABASES.incrementAndGet();
    execute("postgres", "CREATE DATABASE " + name);
    return name;
  }

  /** Terminates all sessions of a database and waits for them to exit. */
  public static void endSessions(String name) {
    execute(
        "postgres",
        "SELECT pg_terminate_backend(pid, 20000) FROM pg_stat_activity WHERE datname = '"
            + name
            + "'");
  }

  /** Drops a database, terminating its sessions. */
  public static void dropDatabase(String name) {
    execute("postgres", "DROP DATABASE " + name + " WITH (FORCE)");
  }

  /** Creates a role that needs a password to log in. Other roles need none. */
  public static void createRole(String role, String password) {
    execute("postgres", "CREATE ROLE " + role + " LOGIN SUPERUSER PASSWORD '" + password + "'");
    Path rules =
        SERVERS.resolve(Long.toString(ProcessHandle.current().pid())).resolve("pg_hba.conf");
    try {
      Files.writeString(
          rules, "host all " + role + " all scram-sha-256\n" + Files.readString(rules));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    execute("postgres", "SELECT pg_reload_conf()");
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
    while (canLogInWithoutPassword(role)) {
      if (System.nanoTime() - end > 0) {
        throw new IllegalStateException(
            "after 10 s role " + role + " can still log in without a password");
      }
      Thread.onSpinWait();
    }
  }

  /** Tries a login without a password. PostgreSQL reloads pg_hba.conf asynchronously. */
  private static boolean canLogInWithoutPassword(String role) {
    try (Connection connection = connect(port(), "postgres", role)) {
      return connection.isValid(1);
    } catch (SQLException e) {
      return false;
    }
  }

  /** Returns the address of a database on this server, for the superuser. */
  public static Address address(String database) {
    return address(port(), database);
  }

  /**
   * Returns the address of a database for a role with only the privileges that an instance needs.
   */
  public static Address unprivilegedAddress(String database) {
    execute(
        database,
        "DO $$ BEGIN CREATE ROLE plain LOGIN; EXCEPTION WHEN duplicate_object THEN END $$");
    execute(database, "GRANT CREATE ON DATABASE " + database + " TO plain");
    return address(port(), database, "plain");
  }

  /** Returns the address of a database behind another port, such as a proxy's. */
  public static Address address(int port, String database) {
    return address(port, database, "postgres");
  }

  static Address address(int port, String database, String role) {
    return new Address(
        "localhost", port, database, role, SecretReference.NONE, "stillpoint", "disable", "");
  }
}
