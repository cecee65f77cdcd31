package io.stillpoint.tck.mongodb;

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
import java.time.Duration;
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
  public BackendUnderTest.Instance open() {
    return open(Duration.ZERO);
  }

  private BackendUnderTest.Instance open(Duration delay) {
    MongoHooks hooks = new MongoHooks();
    Settings settings =
        MongoInstances.settings(
            MongoTestServer.config("tck", database),
            "uri=" + MongoTestServer.uri() + WEAK_OPTIONS,
            "controlPlaneDelay=" + delay.toMillis());
    return new OpenInstance(MongoInstances.open(settings, hooks), Optional.of(hooks));
  }

  @Override
  public Optional<BackendUnderTest.Instance> openWithDelayedDeletes(Duration delay) {
    return Optional.of(open(delay));
  }

  @Override
  public boolean isDurable() {
    return true;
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
