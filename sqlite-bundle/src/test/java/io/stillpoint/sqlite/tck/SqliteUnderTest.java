package io.stillpoint.sqlite.tck;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.backend.UpdateMode;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.sqlite.Settings;
import io.stillpoint.sqlite.SqliteInstance;
import io.stillpoint.tck.bundle.PreviousJar;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.harness.Folders;
import io.stillpoint.tck.harness.PausePoint;
import io.stillpoint.tck.harness.PreviousVersion;
import io.stillpoint.tck.harness.SnapshotBehavior;
import io.stillpoint.tck.harness.SnapshotHooks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.sqlite.SQLiteJDBCLoader;

/** Provides the TCK with a SQLite instance, in a temporary folder or in memory. */
public final class SqliteUnderTest implements BackendUnderTest {
  /** Snapshots of a file database block no writers and survive table and index deletion. */
  private static final SnapshotBehavior IN_A_FILE =
      SnapshotBehavior.builder().withHooks().keyOrdered().build();

  /** In memory, opening a snapshot blocks writers until the table is copied. */
  private static final SnapshotBehavior IN_MEMORY =
      SnapshotBehavior.builder()
          .withHooks()
          .keyOrdered()
          .writersWaitAt(PausePoint.AFTER_DEFINITION, PausePoint.BEFORE_ITEMS)
          .build();

  private final Path folder;

  private SqliteUnderTest(Path folder) {
    this.folder = folder;
  }

  public static SqliteUnderTest file() throws IOException {
    return new SqliteUnderTest(Files.createTempDirectory("stillpoint-tck"));
  }

  static SqliteUnderTest memory() {
    return new SqliteUnderTest(null);
  }

  @Override
  public String name() {
    return "SQLite " + SQLiteJDBCLoader.getVersion() + (folder == null ? ", in memory" : "");
  }

  @Override
  public Instance open() throws IOException {
    return open(settings());
  }

  @Override
  public Optional<Instance> openWithDelayedDeletes(Duration delay) throws IOException {
    Settings defaults = settings();
    return Optional.of(
        open(
            new Settings(
                defaults.instance(),
                defaults.path(),
                delay,
                defaults.concurrency(),
                defaults.readers(),
                defaults.slots())));
  }

  private Settings settings() {
    return folder == null ? Settings.memory("tck") : Settings.file("tck", folder.resolve("tck.db"));
  }

  private static Instance open(Settings settings) throws IOException {
    CompletableFuture<Void> serving = new CompletableFuture<>();
    SqliteHooks hooks = new SqliteHooks();
    SqliteInstance instance =
        SqliteInstance.start(
            settings,
            (status, reason) -> {
              if (status == InstanceStatus.SERVING) {
                serving.complete(null);
              } else {
                serving.completeExceptionally(new IOException(reason));
              }
            },
            hooks);
    try {
      serving.get(30, TimeUnit.SECONDS);
    } catch (Exception e) {
      instance.close();
      throw new IOException("SQLite failed to start within 30 s", e);
    }
    return new OpenInstance(instance, hooks);
  }

  /** Returns the path of a file database's write-ahead log. */
  Path log() {
    return folder.resolve("tck.db-wal");
  }

  @Override
  public Map<String, ?> properties() {
    return Map.of(
        BackendProperties.BACKEND,
        "sqlite",
        BackendProperties.NON_BLOCKING,
        true,
        BackendProperties.UPDATE_MODE,
        UpdateMode.EXCLUSIVE.name(),
        BackendProperties.DURABLE,
        folder != null);
  }

  @Override
  public Opener opener() {
    String file = folder.resolve("tck.db").toString();
    return () -> open(Settings.file("tck", Path.of(file)));
  }

  @Override
  public Optional<Path> folder() {
    return Optional.ofNullable(folder);
  }

  @Override
  public Optional<PreviousVersion> previousVersion() {
    return PreviousJar.fromProperty(
        Map.of("instance", "tck", "path", folder.resolve("tck.db").toString()));
  }

  @Override
  public SnapshotBehavior snapshotBehavior() {
    return folder == null ? IN_MEMORY : IN_A_FILE;
  }

  @Override
  public Optional<Backups> backups() {
    return folder == null ? Optional.empty() : Optional.of(new FileBackups(folder));
  }

  @Override
  public void close() throws IOException {
    if (folder != null) {
      Folders.delete(folder);
    }
  }

  /** Backs up and restores by copying files while the database is closed. */
  private record FileBackups(Path folder) implements Backups {
    @Override
    public void backUp() throws IOException {
      copy("tck.db", "kept.db");
      copy("tck.db-epoch", "kept.db-epoch");
    }

    @Override
    public void restore(boolean withMark) throws IOException {
      copy("kept.db", "tck.db");
      if (withMark) {
        copy("kept.db-epoch", "tck.db-epoch");
      }
    }

    private void copy(String from, String to) throws IOException {
      Files.copy(folder.resolve(from), folder.resolve(to), StandardCopyOption.REPLACE_EXISTING);
    }
  }

  private record OpenInstance(SqliteInstance sqlite, SqliteHooks observed) implements Instance {
    @Override
    public StorageEngine storage() {
      return sqlite.storage();
    }

    @Override
    public CoordinationStore coordination() {
      return sqlite.coordination();
    }

    @Override
    public SnapshotEngine snapshots() {
      return sqlite.snapshots();
    }

    @Override
    public Optional<SnapshotHooks> hooks() {
      return Optional.of(observed);
    }

    @Override
    public void close() {
      sqlite.close();
    }
  }
}
