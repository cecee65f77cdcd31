package io.stillpoint.backup;

import static io.stillpoint.engine.table.lifecycle.TestEngine.ACCOUNT;
import static io.stillpoint.engine.testing.Waits.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.backup.config.BackupStores;
import io.stillpoint.backup.config.StoreOwner;
import io.stillpoint.backup.context.BackupContext;
import io.stillpoint.backup.job.BackupStep;
import io.stillpoint.backup.recovery.DisasterRecoveryAdmin;
import io.stillpoint.backup.recovery.LostDeployments;
import io.stillpoint.backup.recovery.StateSaver;
import io.stillpoint.backup.recovery.StoreFindings;
import io.stillpoint.backup.request.BackupAdmin;
import io.stillpoint.backup.request.BackupFeature;
import io.stillpoint.backup.request.BackupOperations;
import io.stillpoint.engine.EngineService;
import io.stillpoint.engine.access.KeyRecovery;
import io.stillpoint.engine.access.KeyRing;
import io.stillpoint.engine.access.TestKeys;
import io.stillpoint.engine.admin.JobSummary;
import io.stillpoint.engine.backend.SnapshotDirectory;
import io.stillpoint.engine.backend.settings.EngineSettings;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.deployment.LocalState;
import io.stillpoint.engine.deployment.RecordSigner;
import io.stillpoint.engine.deployment.SensitiveRecord;
import io.stillpoint.engine.deployment.ServerFolder;
import io.stillpoint.engine.deployment.masterkey.RecordSignatures;
import io.stillpoint.engine.deployment.signed.DeletionSigner;
import io.stillpoint.engine.deployment.signed.JobSigner;
import io.stillpoint.engine.dynamodb.dispatch.Client;
import io.stillpoint.engine.feature.TableLookup;
import io.stillpoint.engine.job.JobAdmin;
import io.stillpoint.engine.job.JobMonitor;
import io.stillpoint.engine.snapshot.SnapshotAdmin;
import io.stillpoint.engine.snapshot.SnapshotSource;
import io.stillpoint.engine.table.lifecycle.StepListeners;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.engine.testing.TestClock;
import io.stillpoint.format.entry.EntryChecksum;
import io.stillpoint.transfer.files.Digests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * An engine with backups and without OSGi. Its folder holds the store and the bucket {@code files}.
 */
final class BackupServer implements AutoCloseable {
  static final String TABLE = "Music";

  /** The number of large items that fill three data files. */
  static final int LARGE_ITEMS = 30;

  static final Duration LEASE = Duration.ofMinutes(1);
  static final Map<String, String> SETTINGS =
      Map.of("gzipLevel", "0", "bucket.files.location", "files");

  static final String SCHEMA =
      "'BillingMode':'PAY_PER_REQUEST','AttributeDefinitions':[{'AttributeName':'k','AttributeType':'N'},{'AttributeName':'g','AttributeType':'S'}],'KeySchema':[{'AttributeName':'k','KeyType':'HASH'}],"
          + "'GlobalSecondaryIndexes':[{'IndexName':'byG','KeySchema':[{'AttributeName':'g','KeyType':'HASH'}],'Projection':{'ProjectionType':'KEYS_ONLY'}}]";

  /** For a child process, whose server may resume a job before it can be given a listener. */
  static Consumer<BackupStep> firstOnStep = step -> {};

  final List<BackupStep> steps = new CopyOnWriteArrayList<>();
  final TestEngine engine;
  final SnapshotDirectory directory;
  final SnapshotSource source;
  final SnapshotAdmin snapshots;
  final BackupContext context;
  final BackupService service;
  final BackupAdmin backups;
  final JobAdmin jobs;
  final KeyRing keys;
  final RecordSignatures signatures;

  /** Saves only when a test runs it. */
  final StateSaver saver;

  final StoreFindings findings;
  final LostDeployments lost;
  final DisasterRecoveryAdmin recovery;

  final Client client;
  volatile Consumer<BackupStep> onStep = firstOnStep;
  volatile Runnable beforeSigning = () -> {};
  private final Path folder;
  private final TestBackend backend;
  private final EngineService requests;

  BackupServer(Path folder, TestBackend backend) {
    this(folder, backend, LEASE, new TestClock(), SETTINGS, TestEngine.SETTINGS);
  }

  /** The server may resume a job at once, so it needs its time and settings from the start. */
  BackupServer(
      Path folder,
      TestBackend backend,
      Duration lease,
      TestClock clock,
      Map<String, String> storeSettings,
      EngineSettings engineSettings) {
    this.folder = folder;
    this.backend = backend;
    engine = TestEngine.startingAt(clock, backend, engineSettings);
    directory = engine.deployment.get(SnapshotDirectory.class);
    directory.addSnapshots(backend.snapshots(), TestEngine.properties("local"));
    source = engine.deployment.get(SnapshotSource.class);
    snapshots = engine.deployment.get(SnapshotAdmin.class);
    SettingsSource settings = new SettingsSource(EngineSettings.DEFAULT);
    BackupStores stores = BackupStores.of(folder, storeSettings, null);
    keys = TestKeys.ring(engine.deployment, folder.resolve("keys"));
    signatures = TestKeys.signatures(engine.deployment, keys);
    context =
        engine.deployment.create(
            BackupContext.class,
            stores,
            engine.deployment.create(
                StoreOwner.class, stores, new LocalState(ServerFolder.at(folder))),
            observedSigner(),
            new DeletionSigner(signatures),
            new BackupContext.Timing(
                lease,
                // A checkpoint follows every batch.
                Duration.ZERO,
                StepListeners.of(step -> {
                  steps.add(step);
                  onStep.accept(step);
                })));
    service = engine.get(BackupService.class);
    BackupOperations operations = new BackupOperations(service, engine.operations);
    backups = new BackupAdmin(service, operations, engine.operations, engine.get(JobMonitor.class));

    saver = create(StateSaver.class);
    findings = create(StoreFindings.class);
    lost = create(LostDeployments.class);
    recovery =
        new DisasterRecoveryAdmin(
            service,
            operations,
            engine.operations,
            engine.get(TableLookup.class),
            new KeyRecovery(keys),
            TestKeys.evidence(keys));

    jobs = engine.deployment.get(JobAdmin.class);
    requests = engine.deployment.startEngine(settings);
    BackupFeature feature = new BackupFeature(service, operations);
    requests.setFeatures(() -> List.of(feature));
    client = new Client(requests);
  }

  /** Creates a part of the backup feature, which the engine closes. */
  final <T> T create(Class<T> type) {
    return engine.deployment.create(
        type,
        service.stores(),
        service.submitter(),
        service.verifier(),
        new KeyRecovery(keys),
        TestKeys.evidence(keys));
  }

  private RecordSigner observedSigner() {
    RecordSigner signer = new JobSigner(signatures, TestKeys.records(keys));
    return new RecordSigner() {
      @Override
      public void sign(List<SensitiveRecord> records) {
        beforeSigning.run();
        signer.sign(records);
      }

      @Override
      public Optional<String> findProblem(SensitiveRecord record) {
        return signer.findProblem(record);
      }

      @Override
      public void revoke(String key) {
        signer.revoke(key);
      }

      @Override
      public void register(String kind, Supplier<List<SensitiveRecord>> records) {
        signer.register(kind, records);
      }
    };
  }

  void createTable(String table, int items, int itemBytes) {
    client.ok("CreateTable", "{'TableName':'" + table + "'," + SCHEMA + "}");
    engine.awaitStatus(table, "ACTIVE");
    for (int k = 0; k < items; k++) {
      put(table, k, "v".repeat(itemBytes));
    }
  }

  void createLargeTable() {
    createTable(TABLE, LARGE_ITEMS, 390_000);
  }

  void put(String table, int key, String value) {
    client.ok(
        "PutItem",
        "{'TableName':'%s','Item':{'k':{'N':'%d'},'g':{'S':'g%d'},'v':{'S':'%s'}}}"
            .formatted(table, key, key % 3, value));
  }

  String startBackup() {
    return backups.create(ACCOUNT, TABLE, "test", 0);
  }

  String backUp() {
    return expect(startBackup(), "COMPLETED").id();
  }

  /** Waits for a job to finish, and checks its final state. */
  JobSummary expect(String id, String state) {
    await(
        "job " + id + " has finished",
        () -> service.jobs().find(id).orElseThrow().report().hasEnded());
    JobSummary job = jobs.await(id, running -> false);
    assertEquals(state, job.state().name(), () -> "[BKP-3/state] " + job);
    return job;
  }

  void awaitIdle() {
    await("all jobs have finished", () -> service.jobs().active(job -> true).isEmpty());
  }

  void awaitAbsent(String table) {
    await(table + " is gone", () -> !engine.list("{}").contains(table));
  }

  StoredTable stored(String table) {
    return backend.tables().stream()
        .filter(each -> each.name().equals(table))
        .findAny()
        .orElseThrow();
  }

  /** Returns the digests of the items, and the contents of the index. */
  List<String> contents(String table) {
    List<String> contents =
        new ArrayList<>(
            List.of(client.ok("Scan", "{'TableName':'" + table + "','IndexName':'byG'}")));
    try (TableSnapshot snapshot =
        backend.snapshots().openTableSnapshot(ACCOUNT, table, TestEngine.deadline())) {
      Stream.generate(snapshot.items()::next)
          .takeWhile(Objects::nonNull)
          .map(entry ->
              EntryChecksum.remove(
                  new ReadKey(snapshot.table().id(), Spaces.ITEMS, entry.key()),
                  entry.writeId(),
                  entry.value()))
          .forEach(value -> contents.add(Digests.sha256(value)));
    }
    return contents;
  }

  /** Returns every file in the store, temporary ones included. A backup's data files sort first. */
  List<Path> files() throws IOException {
    try (Stream<Path> paths = Files.walk(Files.createDirectories(folder.resolve("store")))) {
      return paths.filter(Files::isRegularFile).sorted().toList();
    }
  }

  static void assertContains(String expected, String actual) {
    assertTrue(actual.contains(expected), () -> "expected '" + expected + "' in: " + actual);
  }

  @Override
  public void close() {
    requests.close();
    saver.close();
    lost.close();
    service.close();

    snapshots.close();
    engine.close();
  }
}
