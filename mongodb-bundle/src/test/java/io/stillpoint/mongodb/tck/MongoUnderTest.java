package io.stillpoint.mongodb.tck;

import com.mongodb.client.MongoDatabase;
import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.backend.UpdateMode;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.fixtures.mongodb.ClusterClient;
import io.stillpoint.fixtures.mongodb.MongoTestServer;
import io.stillpoint.mongodb.MongoInstance;
import io.stillpoint.mongodb.MongoInstances;
import io.stillpoint.mongodb.Settings;
import io.stillpoint.tck.bundle.PreviousJar;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.harness.Contracts;
import io.stillpoint.tck.harness.PreviousVersion;
import io.stillpoint.tck.harness.SnapshotBehavior;
import io.stillpoint.tck.harness.SnapshotBehavior.Ending;
import io.stillpoint.tck.harness.SnapshotHooks;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Adapts the MongoDB backend to the TCK, using a new database on a shared test server. */
public final class MongoUnderTest implements BackendUnderTest {
  /** The contracts must hold even if the URI asks for weaker guarantees (MONGO-1). */
  private static final String WEAK_OPTIONS =
      "/?readConcernLevel=majority&readPreference=secondary&w=0";

  private final String name;
  private final String uri;
  private final MongoDatabase database;
  private final Ending onDelete;
  private final Runnable drop;

  /** Uses the replica set. */
  public MongoUnderTest() {
    name = MongoTestServer.version();
    uri = MongoTestServer.uri();
    database = MongoTestServer.database(MongoTestServer.createDatabase());
    onDelete = Ending.COMPLETE;
    drop = () -> MongoTestServer.dropDatabase(database.getName());
  }

  /** Uses a sharded cluster. */
  MongoUnderTest(ClusterClient cluster) {
    name =
        MongoTestServer.version(cluster.adminAt(cluster.routers().get(0), "{buildInfo: 1}"))
            + ", sharded";
    uri = cluster.uri();
    database = cluster.database("test_" + UUID.randomUUID());
    onDelete = Ending.ONE_ERROR;
    drop = () -> cluster.dropDatabase(database.getName());
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public BackendUnderTest.Instance open() throws IOException {
    return opener().open();
  }

  private Opener opener(Duration delay) {
    List<String> config =
        List.of("instance=tck", "uri=" + uri + WEAK_OPTIONS, "database=" + database.getName());
    return () -> {
      MongoHooks hooks = new MongoHooks();
      Settings settings = MongoInstances.settings(config, "controlPlaneDelay=" + delay.toMillis());
      return new OpenInstance(MongoInstances.open(settings, hooks), Optional.of(hooks));
    };
  }

  @Override
  public Optional<BackendUnderTest.Instance> openWithDelayedDeletes(Duration delay)
      throws IOException {
    return Optional.of(opener(delay).open());
  }

  @Override
  public Map<String, ?> properties() {
    return Map.of(
        BackendProperties.BACKEND,
        "mongodb",
        BackendProperties.UPDATE_MODE,
        UpdateMode.OVERLAPPING.name(),
        BackendProperties.DURABLE,
        true);
  }

  /** A round of a catalog race creates or drops a collection, so only a soak runs them all. */
  @Override
  public int repetitions(int usual) {
    return Contracts.isBusy() && !Contracts.isSample() ? usual / 5 : usual;
  }

  @Override
  public boolean locksKeys() {
    return true;
  }

  @Override
  public Opener opener() {
    return opener(Duration.ZERO);
  }

  @Override
  public Optional<PreviousVersion> previousVersion() {
    return PreviousJar.fromProperty(
        Map.of("instance", "tck", "uri", uri, "database", database.getName()));
  }

  @Override
  public SnapshotBehavior snapshotBehavior() {
    return SnapshotBehavior.builder()
        .withHooks()
        .keyOrdered()
        .onDelete(onDelete)
        .onIndexDrop(Ending.COMPLETE)
        .onStop(Ending.ONE_ERROR)
        .build();
  }

  @Override
  public void close() {
    drop.run();
  }

  private record OpenInstance(MongoInstance mongo, Optional<SnapshotHooks> hooks)
      implements BackendUnderTest.Instance {
    @Override
    public StorageEngine storage() {
      return mongo.storage();
    }

    @Override
    public SnapshotEngine snapshots() {
      return mongo.snapshots();
    }

    @Override
    public void close() {
      mongo.close();
    }
  }
}
