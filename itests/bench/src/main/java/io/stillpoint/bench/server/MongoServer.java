package io.stillpoint.bench.server;

import com.mongodb.WriteConcern;
import com.mongodb.client.MongoDatabase;
import io.stillpoint.fixtures.mongodb.ReplicaSet;
import io.stillpoint.mongodb.MongoInstance;
import io.stillpoint.mongodb.MongoInstances;
import io.stillpoint.mongodb.database.StepListener;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.bson.Document;
import org.jspecify.annotations.Nullable;

/**
 * Runs a temporary replica set. Methods that need a database use the one most recently created by
 * {@link #configureAsDefault}.
 */
public final class MongoServer implements AutoCloseable, StorageCounters {
  private final ReplicaSet replicas;
  private int databaseCount;

  /** Null without an added delay. */
  private @Nullable DelayProxy proxy;

  public MongoServer() {
    this(1);
  }

  public MongoServer(int members) {
    replicas = new ReplicaSet(members, "--wiredTigerCacheSizeGB=2");
  }

  /** Adds a delay to each round trip of the instances that are configured after this call. */
  public void addDelay(Duration delay) throws IOException {
    int port = URI.create("tcp://" + replicas.primary().host()).getPort();
    proxy = delay.isZero() ? null : new DelayProxy(port, delay);
  }

  /**
   * Makes a new database the default instance of a Stillpoint server. The home instance stays on
   * SQLite.
   */
  public void configureAsDefault(Scratch serverFolder) throws IOException {
    databaseCount++;
    serverFolder.configureDefault("mongodb", configuration());
  }

  /** Makes a new database the home and default instance of a Stillpoint server. */
  public void configureAsHome(Scratch serverFolder) throws IOException {
    databaseCount++;
    Path etc = Files.createDirectories(ServerKind.dataFolder(serverFolder.path()).resolve("etc"));
    Files.write(etc.resolve("io.stillpoint.mongodb-main.cfg"), configuration());
    Files.write(etc.resolve("stillpoint.cfg"), List.of("home=main", "default=main"));
  }

  private List<String> configuration() {
    // A driver that discovers the members would bypass the proxy.
    String uri =
        proxy == null
            ? replicas.uri()
            : "mongodb://127.0.0.1:" + proxy.port() + "/?directConnection=true";
    return List.of("instance=main", "uri=" + uri, "database=" + database().getName());
  }

  /** Returns a direct handle with the same write concern as the backend. */
  public MongoDatabase database() {
    return replicas
        .primary()
        .client()
        .getDatabase("bench" + databaseCount)
        .withWriteConcern(WriteConcern.MAJORITY.withJournal(true));
  }

  /** Opens the database as a backend instance in this JVM. The caller must close it. */
  public MongoInstance open() {
    return MongoInstances.open(MongoInstances.settings(configuration()), StepListener.NONE);
  }

  @Override
  public long blocksRead() {
    return statistic("serverStatus", "wiredTiger", "cache", "pages requested from the cache");
  }

  @Override
  public long walBytes() {
    return statistic("serverStatus", "wiredTiger", "log", "log bytes written");
  }

  /** Counts the documents before compression. */
  @Override
  public long storedBytes() {
    return statistic("dbStats", "dataSize") + statistic("dbStats", "indexSize");
  }

  private long statistic(String command, String... path) {
    return database()
        .runCommand(new Document(command, 1))
        .getEmbedded(List.of(path), Number.class)
        .longValue();
  }

  @Override
  public void close() throws IOException {
    if (proxy != null) {
      proxy.close();
    }
    replicas.close();
  }
}
