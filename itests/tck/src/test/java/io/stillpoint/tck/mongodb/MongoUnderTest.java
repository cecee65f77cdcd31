package io.stillpoint.tck.mongodb;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.backend.UpdateMode;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.mongodb.MongoInstance;
import io.stillpoint.mongodb.MongoInstances;
import io.stillpoint.mongodb.Settings;
import io.stillpoint.mongodb.testing.MongoTestServer;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.harness.SnapshotBehavior;
import io.stillpoint.tck.harness.SnapshotBehavior.Ending;
import io.stillpoint.tck.harness.SnapshotHooks;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Adapts the MongoDB backend to the TCK, using a new database on the {@link MongoTestServer}. */
final class MongoUnderTest implements BackendUnderTest {
  /** The contracts must hold even if the URI asks for weaker guarantees (MONGO-1). */
  private static final String WEAK_OPTIONS =
      "/?readConcernLevel=majority&readPreference=secondary&w=0";

  private final String database = MongoTestServer.createDatabase();

  @Override
  public String name() {
    return MongoTestServer.version();
  }

  @Override
  public BackendUnderTest.Instance open() throws IOException {
    return opener().open();
  }

  private Opener opener(Duration delay) {
    List<String> config = MongoTestServer.config("tck", database);
    String uri = "uri=" + MongoTestServer.uri() + WEAK_OPTIONS;
    return () -> {
      MongoHooks hooks = new MongoHooks();
      Settings settings =
          MongoInstances.settings(config, uri, "controlPlaneDelay=" + delay.toMillis());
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

  @Override
  public Opener opener() {
    return opener(Duration.ZERO);
  }

  @Override
  public SnapshotBehavior snapshotBehavior() {
    return SnapshotBehavior.builder()
        .withHooks()
        .keyOrdered()
        .onDelete(Ending.COMPLETE)
        .onIndexDrop(Ending.COMPLETE)
        .onStop(Ending.ONE_ERROR)
        .build();
  }

  @Override
  public void close() {
    MongoTestServer.dropDatabase(database);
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
