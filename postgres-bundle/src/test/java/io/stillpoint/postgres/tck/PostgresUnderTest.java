package io.stillpoint.postgres.tck;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.backend.UpdateMode;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.postgres.PostgresInstance;
import io.stillpoint.postgres.Settings;
import io.stillpoint.postgres.TestAddresses;
import io.stillpoint.tck.bundle.PreviousJar;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.harness.Contracts;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Adapts the PostgreSQL backend to the TCK, using new databases on the {@link TestServer}. */
public final class PostgresUnderTest implements BackendUnderTest {
  /** In the shared layout, opening a snapshot locks no row and blocks no other operation. */
  private static final SnapshotBehavior SHARED =
      SnapshotBehavior.builder().withHooks().keyOrdered().build();

  /**
   * In the separate layout, a definition change waits for an opening snapshot that has read the
   * definition.
   */
  private static final SnapshotBehavior SEPARATE =
      SnapshotBehavior.builder()
          .withHooks()
          .keyOrdered()
          .writersWaitAt(PausePoint.AFTER_DEFINITION)
          .build();

  private final String database = TestServer.createDatabase();

  /** The catalog database, or null in the shared layout. */
  private final String catalog;

  private final Path folder;

  private PostgresUnderTest(Path folder, String catalog) {
    this.folder = folder;
    this.catalog = catalog;
    // With a publication, PostgreSQL rejects changes to a relation that has no replica identity.
    databases().forEach(name -> TestServer.execute(name, "CREATE PUBLICATION p FOR ALL TABLES"));
  }

  public static PostgresUnderTest shared() throws IOException {
    return new PostgresUnderTest(Files.createTempDirectory("stillpoint-tck"), null);
  }

  /** Creates a backend with a separate catalog database. */
  static PostgresUnderTest separate() throws IOException {
    return new PostgresUnderTest(
        Files.createTempDirectory("stillpoint-tck"), TestServer.createDatabase());
  }

  @Override
  public String name() {
    return TestServer.version() + (catalog == null ? "" : ", separate catalog");
  }

  @Override
  public Instance open() throws IOException {
    return open(settings(), database);
  }

  @Override
  public Optional<Instance> openWithDelayedDeletes(Duration delay) throws IOException {
    return Optional.of(open(settings().withControlPlaneDelay(delay), database));
  }

  private List<String> databases() {
    return catalog == null ? List.of(database) : List.of(database, catalog);
  }

  private Settings settings() {
    return settings(TestServer.port(), databases(), folder.resolve("mark"));
  }

  private static Settings settings(int port, List<String> databases, Path mark) {
    Settings shared = Settings.of("tck", TestAddresses.of(port, databases.get(0)), mark);
    return databases.size() == 1
        ? shared
        : shared.withCatalog(TestAddresses.of(port, databases.get(1)));
  }

  private static Instance open(Settings settings, String database) throws IOException {
    PostgresHooks hooks = new PostgresHooks(database);
    CompletableFuture<Void> serving = new CompletableFuture<>();
    PostgresInstance instance =
        PostgresInstance.start(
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
      throw new IOException("the PostgreSQL instance did not start serving within 30 s", e);
    }
    return new OpenInstance(instance, hooks);
  }

  @Override
  public boolean locksKeys() {
    return true;
  }

  /** Only a soak runs all rounds, and the largest sizes. */
  @Override
  public int repetitions(int usual) {
    return Contracts.isBusy() && !Contracts.isSample() ? Math.max(1, usual / 3) : usual;
  }

  @Override
  public Map<String, ?> properties() {
    return Map.of(
        BackendProperties.BACKEND,
        "postgres",
        BackendProperties.UPDATE_MODE,
        UpdateMode.OVERLAPPING.name(),
        BackendProperties.DURABLE,
        true);
  }

  @Override
  public Opener opener() {
    int port = TestServer.port();
    List<String> names = databases();
    String mark = folder.resolve("mark").toString();
    return () -> open(settings(port, names, Path.of(mark)), names.get(0));
  }

  @Override
  public Optional<PreviousVersion> previousVersion() {
    Map<String, String> settings =
        new HashMap<>(Map.of("instance", "tck", "user", "postgres", "host", "localhost"));
    settings.put("port", "" + TestServer.port());
    settings.put("database", database);
    if (catalog != null) {
      settings.put("catalogDatabase", catalog);
    }
    return PreviousJar.fromProperty(settings);
  }

  @Override
  public SnapshotBehavior snapshotBehavior() {
    return catalog == null ? SHARED : SEPARATE;
  }

  @Override
  public Optional<Backups> backups() {
    return Optional.of(new TemplateRestores(databases(), folder.resolve("mark")));
  }

  @Override
  public void close() throws IOException {
    databases().forEach(TestServer::dropDatabase);
    Folders.delete(folder);
  }

  /**
   * Backs up and restores databases with CREATE DATABASE ... TEMPLATE, after ending their sessions.
   */
  private record TemplateRestores(List<String> databases, Path mark) implements Backups {
    private static String backupName(String database) {
      return database + "kept";
    }

    private Path markBackup() {
      return mark.resolveSibling("mark.kept");
    }

    private static void copy(String from, String to) {
      TestServer.endSessions(from);
      TestServer.execute("postgres", "CREATE DATABASE " + to + " TEMPLATE " + from);
    }

    @Override
    public void backUp() throws IOException {
      databases.forEach(database -> copy(database, backupName(database)));
      Files.copy(mark, markBackup(), StandardCopyOption.REPLACE_EXISTING);
    }

    @Override
    public void restore(boolean withMark) throws IOException {
      for (String database : databases) {
        TestServer.dropDatabase(database);
        copy(backupName(database), database);
        TestServer.dropDatabase(backupName(database));
      }
      if (withMark) {
        Files.copy(markBackup(), mark, StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }

  private record OpenInstance(PostgresInstance postgres, PostgresHooks observed)
      implements Instance {
    @Override
    public StorageEngine storage() {
      return postgres.storage();
    }

    @Override
    public CoordinationStore coordination() {
      return postgres.coordination();
    }

    @Override
    public SnapshotEngine snapshots() {
      return postgres.snapshots();
    }

    @Override
    public Optional<SnapshotHooks> hooks() {
      return Optional.of(observed);
    }

    @Override
    public void close() {
      postgres.close();
    }
  }
}
