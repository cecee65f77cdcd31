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
import java.util.Comparator;
import java.util.List;
import java.util.Properties;
import java.util.ServiceLoader;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * The PostgreSQL server of this JVM's tests, started at the first use and ended with the JVM. A
 * server that a killed JVM left running is ended by the next one.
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
        endOrphans();
        server =
            start(
                EmbeddedPostgres.builder()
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

  /** Starts a server: that looks for the driver where an instance has removed it. */
  static EmbeddedPostgres start(EmbeddedPostgres.Builder builder) throws IOException {
    try {
      boolean removed = !org.postgresql.Driver.isRegistered();
      if (removed) {
        org.postgresql.Driver.register();
      }
      try {
        return builder.start();
      } finally {
        if (removed) {
          org.postgresql.Driver.deregister();
        }
      }
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  private static void endOrphans() throws IOException {
    try (Stream<Path> folders = Files.list(SERVERS)) {
      for (Path folder : folders.toList()) {
        String process = folder.getFileName().toString().replaceFirst("-.*", "");
        if (ProcessHandle.of(Long.parseLong(process)).isEmpty()) {
          Path ours = folder();
          try {
            Files.move(folder, ours);
          } catch (NoSuchFileException e) {
            // Another JVM of the same build was first.
            continue;
          }
          endOrphan(ours);
        }
      }
    }
  }

  private static void endOrphan(Path folder) throws IOException {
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

  /** A folder for another server; one that a killed JVM left running is ended by the next JVM. */
  public static Path folder() {
    return SERVERS.resolve(ProcessHandle.current().pid() + "-" + FOLDERS.incrementAndGet());
  }

  public static int port() {
    return server().getPort();
  }

  /** What the server is, such as "PostgreSQL 17.11". */
  public static String version() {
    try (Connection connection = connect("postgres")) {
      DatabaseMetaData server = connection.getMetaData();
      return server.getDatabaseProductName() + " " + server.getDatabaseProductVersion();
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  /** A connection of the superuser's, past everything of ours but the unregistered driver. */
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
    throw new IllegalStateException("no driver takes " + url);
  }

  /** Runs a statement of the superuser's. */
  public static void execute(String database, String sql) {
    try (Connection connection = connect(database);
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    } catch (SQLException e) {
      throw new IllegalStateException(sql, e);
    }
  }

  /** An empty database. */
  public static String createDatabase() {
    String name = "test" + DATABASES.incrementAndGet();
    execute("postgres", "CREATE DATABASE " + name);
    return name;
  }

  /** Ends every session of a database, and returns when they have ended. */
  public static void endSessions(String name) {
    execute(
        "postgres",
        "SELECT pg_terminate_backend(pid, 20000) FROM pg_stat_activity WHERE datname = '"
            + name
            + "'");
  }

  /** Ends every session of a database and removes it. */
  public static void dropDatabase(String name) {
    execute("postgres", "DROP DATABASE " + name + " WITH (FORCE)");
  }

  /** A role that must log in with a password; the server asks nobody else for one. */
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
    while (letsIn(role)) {
      if (System.nanoTime() - end > 0) {
        throw new IllegalStateException("after 10 s role " + role + " needs no password");
      }
      Thread.onSpinWait();
    }
  }

  /** Whether a role needs no password: the server reads its rules some time after it is told to. */
  private static boolean letsIn(String role) {
    try (Connection connection = connect(port(), "postgres", role)) {
      return connection.isValid(1);
    } catch (SQLException e) {
      return false;
    }
  }

  /** How an instance reaches a database of this server. */
  public static Address address(String database) {
    return address(port(), database);
  }

  /** The same as a role that may do no more there than an instance has to. */
  public static Address plainAddress(String database) {
    execute(
        database,
        "DO $$ BEGIN CREATE ROLE plain LOGIN; EXCEPTION WHEN duplicate_object THEN END $$");
    execute(database, "GRANT CREATE ON DATABASE " + database + " TO plain");
    return address(port(), database, "plain");
  }

  /** The same through another port, or of another server. */
  public static Address address(int port, String database) {
    return address(port, database, "postgres");
  }

  static Address address(int port, String database, String role) {
    return new Address(
        "localhost", port, database, role, SecretReference.NONE, "stillpoint", "disable", "");
  }
}
