package io.stillpoint.bench.server;

import com.mongodb.WriteConcern;
import com.mongodb.client.MongoDatabase;
import io.stillpoint.fixtures.mongodb.ReplicaSet;
import io.stillpoint.mongodb.MongoInstance;
import io.stillpoint.mongodb.MongoInstances;
import io.stillpoint.mongodb.database.StepListener;
import java.io.IOException;
import java.util.List;

/**
 * Runs a temporary one-member replica set. Methods that need a database use the one most recently
 * created by {@link #configureAsDefault}.
 */
public final class MongoServer implements AutoCloseable {
  private final ReplicaSet replicas = new ReplicaSet(1, "--wiredTigerCacheSizeGB=2");
  private int databaseCount;

  /**
   * Makes a new database the default instance of a Stillpoint server. The home instance stays on
   * SQLite.
   */
  public void configureAsDefault(Scratch serverFolder) throws IOException {
    databaseCount++;
    serverFolder.configureDefault("mongodb", configuration());
  }

  private List<String> configuration() {
    return List.of("instance=main", "uri=" + replicas.uri(), "database=" + database().getName());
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
  public void close() {
    replicas.close();
  }
}
