package io.stillpoint.bench.postgres;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.bench.server.Folders;
import io.stillpoint.bench.server.ServerKind;
import io.stillpoint.postgres.PostgresInstance;
import io.stillpoint.postgres.Settings;
import io.stillpoint.postgres.database.Address;
import io.stillpoint.postgres.snapshot.StepListener;
import io.stillpoint.support.config.SecretReference;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.postgresql.Driver;

/** A PostgreSQL server of its own that syncs each commit, with databases for servers of ours. */
public final class PostgresServer implements AutoCloseable {
  private static final String INSTANCE = "main";

  private final Path folder;
  private final EmbeddedPostgres server;
  private int databases;
  private String database;

  /**
   * @param parent where its data are, on a disk
   */
  public PostgresServer(Path parent) throws IOException {
    folder = Files.createTempDirectory(parent, "postgres-");
    server =
        EmbeddedPostgres.builder()
            .setDataDirectory(folder.resolve("data"))
            // What starts it turns this off unless it is asked for.
            .setServerConfig("fsync", "on")
            .setServerConfig("synchronous_commit", "on")
            .setServerConfig("max_wal_size", "4GB")
            .start();
    requireSyncs();
  }

  /** Figures of commits that are not synced would lie. */
  private void requireSyncs() throws IOException {
    try (Connection connection = connect("postgres");
        Statement statement = connection.createStatement();
        ResultSet row =
            statement.executeQuery(
                "SELECT current_setting('fsync') || ' ' ||"
                    + " current_setting('synchronous_commit')")) {
      row.next();
      if (!row.getString(1).equals("on on")) {
        throw new IOException("fsync and synchronous_commit are " + row.getString(1));
      }
    } catch (SQLException e) {
      throw new IOException(e);
    }
  }

  /** Has a server of ours keep everything in a new database, which the other calls mean then. */
  public void configure(Path servers) throws IOException {
    addInstance(servers, INSTANCE);
    Files.writeString(
        ServerKind.data(servers).resolve("etc/stillpoint.cfg"),
        "home=" + INSTANCE + "\ndefault=" + INSTANCE + "\n");
  }

  /** Gives a server of ours one more instance: a new database, which the other calls mean then. */
  public void addInstance(Path servers, String instance) throws IOException {
    database = "bench" + ++databases;
    try (Connection connection = connect("postgres");
        Statement statement = connection.createStatement()) {
      statement.execute("CREATE DATABASE " + database);
    } catch (SQLException e) {
      throw new IOException(e);
    }
    Path etc = Files.createDirectories(ServerKind.data(servers).resolve("etc"));
    Files.writeString(
        etc.resolve("io.stillpoint.postgres-" + instance + ".cfg"),
        "instance="
            + instance
            + "\nhost=localhost\nport="
            + port()
            + "\ndatabase="
            + database
            + "\nuser=postgres\nsslMode=disable\n");
  }

  public int port() {
    return server.getPort();
  }

  public String database() {
    return database;
  }

  /** A bare connection as one would make it for speed: prepared at once, binary. */
  public Connection connect() throws SQLException {
    return connect(database);
  }

  private Connection connect(String name) throws SQLException {
    Properties properties = new Properties();
    properties.setProperty("user", "postgres");
    properties.setProperty("prepareThreshold", "-1");
    properties.setProperty("binaryTransfer", "true");
    return new Driver().connect("jdbc:postgresql://localhost:" + port() + "/" + name, properties);
  }

  /** Opens the database in this process. */
  public PostgresInstance open(StepListener steps) throws IOException, InterruptedException {
    Address address =
        new Address(
            "localhost",
            port(),
            database,
            "postgres",
            SecretReference.NONE,
            "stillpoint",
            "disable",
            "");
    CompletableFuture<String> began = new CompletableFuture<>();
    PostgresInstance instance =
        PostgresInstance.start(
            Settings.of(INSTANCE, address),
            (status, reason) -> began.complete(status == InstanceStatus.SERVING ? "" : reason),
            steps);
    try {
      String refusal = began.get(30, TimeUnit.SECONDS);
      if (refusal.isEmpty()) {
        return instance;
      }
      instance.close();
      throw new IOException(refusal);
    } catch (ExecutionException | TimeoutException e) {
      instance.close();
      throw new IOException("the database cannot be opened", e);
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
    Folders.delete(folder);
  }
}
