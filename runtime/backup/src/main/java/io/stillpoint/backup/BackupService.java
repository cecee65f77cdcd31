package io.stillpoint.backup;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.backup.admin.SourceStore;
import io.stillpoint.backup.catalog.BackupCatalog;
import io.stillpoint.backup.catalog.Verifications;
import io.stillpoint.backup.config.BackupStores;
import io.stillpoint.backup.config.StoreOwner;
import io.stillpoint.backup.context.BackupContext;
import io.stillpoint.backup.context.BackupVerifier;
import io.stillpoint.backup.context.ItemSources;
import io.stillpoint.backup.context.JobSubmitter;
import io.stillpoint.backup.context.StoreCalls;
import io.stillpoint.backup.context.StorePreconditions;
import io.stillpoint.backup.continuous.ContinuousBackups;
import io.stillpoint.backup.continuous.LogPins;
import io.stillpoint.backup.copy.FileExporter;
import io.stillpoint.backup.copy.InputChooser;
import io.stillpoint.backup.copy.LocalPins;
import io.stillpoint.backup.handler.BackupFolder;
import io.stillpoint.backup.handler.BackupJobKind;
import io.stillpoint.backup.handler.CheckedJob;
import io.stillpoint.backup.handler.DeleteHandler;
import io.stillpoint.backup.handler.LoadHandler;
import io.stillpoint.backup.handler.ManifestDescriber;
import io.stillpoint.backup.handler.VerifyHandler;
import io.stillpoint.backup.handler.WriteHandler;
import io.stillpoint.backup.job.BackupJob;
import io.stillpoint.backup.job.BackupQueue;
import io.stillpoint.backup.maintenance.BackupMaintenance;
import io.stillpoint.backup.maintenance.SystemBackup;
import io.stillpoint.engine.backend.BackendServices;
import io.stillpoint.engine.backend.JobBudget;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.TableErrors;
import io.stillpoint.engine.catalog.TableInfo;
import io.stillpoint.engine.catalog.TableRegistration;
import io.stillpoint.engine.changelog.ChangeLogs;
import io.stillpoint.engine.deployment.DeletionClock;
import io.stillpoint.engine.deployment.DeploymentId;
import io.stillpoint.engine.deployment.KnownTimelines;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.deployment.MetadataCollection;
import io.stillpoint.engine.deployment.ServerRegistry;
import io.stillpoint.engine.feature.TableContents;
import io.stillpoint.engine.feature.TableEditor;
import io.stillpoint.engine.feature.TableLookup;
import io.stillpoint.engine.job.JobBody;
import io.stillpoint.engine.job.JobMonitor;
import io.stillpoint.engine.job.JobReport;
import io.stillpoint.engine.job.JobRunner;
import io.stillpoint.engine.job.TableWatcher;
import io.stillpoint.engine.snapshot.SnapshotSource;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.engine.time.Scheduler;
import io.stillpoint.format.table.ChangeLogSettings;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.model.TableRef;
import io.stillpoint.support.concurrent.Threads;
import io.stillpoint.transfer.store.BackupException;
import io.stillpoint.transfer.store.ReadableStore;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/**
 * Runs backups, restores, imports and exports as jobs that any server can resume, and connects the
 * parts that they share.
 *
 * <p>Methods block. They throw {@code ServiceException}, {@code StorageException} or {@link
 * BackupException}. Thread-safe. Activation accesses neither a database nor a store.
 */
@Component(service = BackupService.class, immediate = true)
public final class BackupService implements AutoCloseable {

  private static final int THREADS = 4;

  private static final Duration SNAPSHOT_WAIT = Duration.ofSeconds(2);

  /** How often a waiting request checks whether another server has started its job. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  private final BackupContext context;
  private final TableLookup lookup;
  private final TableEditor editor;
  private final TableContents contents;
  private final ChangeLogs changeLogs;
  private final TableWatcher watcher;
  private final JobBudget budget;
  private final Metadata metadata;
  private final KnownTimelines timelines;
  private final BackendServices instances;
  private final EngineClock clock;
  private final Verifications verifications;

  private final ItemSources sources;
  private final ContinuousBackups continuous;
  private final StoreCalls storeCalls;
  private final StorePreconditions preconditions;
  private final LocalPins localPins;
  private final LogPins pins;
  private final InputChooser chooser;

  /** Wakes the requests that wait for their jobs to start, by job ID. */
  private final Map<String, CountDownLatch> starting = new ConcurrentHashMap<>();

  /** Compresses the blocks of backups and exports. Each job limits its own tasks. */
  private final ExecutorService compressors =
      Executors.newCachedThreadPool(Threads.numberedFactory("stillpoint-backup-compressor"));

  private final JobRunner runner;
  private final JobSubmitter submitter;
  private final BackupMaintenance maintenance;
  private final Consumer<String> listener;
  private volatile boolean stopping;

  @Activate
  public BackupService(
      @Reference BackupContext context,
      @Reference JobMonitor monitor,
      @Reference ServerRegistry servers,
      @Reference SnapshotSource snapshots,
      @Reference TableLookup lookup,
      @Reference TableEditor editor,
      @Reference TableContents contents,
      @Reference ChangeLogs changeLogs,
      @Reference TableWatcher watcher,
      @Reference JobBudget budget,
      @Reference Metadata metadata,
      @Reference DeploymentId deploymentId,
      @Reference KnownTimelines timelines,
      @Reference BackendServices instances,
      @Reference EngineClock clock,
      @Reference DeletionClock deletionClock,
      @Reference Verifications verifications) {
    this.context = context;
    this.lookup = lookup;
    this.editor = editor;
    this.contents = contents;
    this.changeLogs = changeLogs;
    this.watcher = watcher;
    this.budget = budget;
    this.metadata = metadata;
    this.timelines = timelines;
    this.instances = instances;
    this.clock = clock;
    this.verifications = verifications;

    storeCalls = new StoreCalls(clock);
    preconditions = new StorePreconditions(context, metadata, timelines, storeCalls);
    continuous =
        new ContinuousBackups(
            contents,
            changeLogs,
            watcher,
            metadata,
            deploymentId,
            timelines,
            clock,
            deletionClock,
            context.stores(),
            context.owner(),
            monitor,
            verifications::put);
    sources = new ItemSources(context, continuous);
    localPins = new LocalPins(servers);
    pins = new LogPins(changeLogs, watcher, this::holdsPin);
    chooser = new InputChooser(lookup, contents, snapshots, changeLogs, timelines, pins, clock);
    context.signer().register(BackupQueue.NAME, context.jobs()::sensitiveParts);
    runner =
        monitor.newRunner(
            new BackupJobKind(context.deletions(), this::body),
            new Scheduler(clock, "backup", THREADS),
            context.lease());
    listener = instance -> runner.wake();
    instances.addListener(listener);
    submitter =
        new JobSubmitter(context, lookup, editor, preconditions, storeCalls, sources, runner::wake);
    maintenance =
        new BackupMaintenance(
            context, lookup, metadata, clock, verifications, submitter, verifier());
    runner.wake();
  }

  private JobBody body(BackupJob job) {
    JobBody handler =
        switch (job) {
          case BackupJob.Write write ->
              new WriteHandler(
                  write,
                  new BackupFolder(context, metadata, write, compressors),
                  chooser,
                  sources,
                  new ManifestDescriber(write, stores(), changeLogs, timelines, this::deployment),
                  stores(),
                  budget,
                  clock,
                  context.checkpointInterval(),
                  context.onStep(),
                  () -> onStarted(write));

          case BackupJob.Load load ->
              new LoadHandler(
                  load,
                  sources,
                  () -> context.locate(load.table()),
                  lookup,
                  editor,
                  contents,
                  budget,
                  metadata,
                  clock,
                  context.checkpointInterval(),
                  context.onStep());

          case BackupJob.Verify verify ->
              new VerifyHandler(
                  verify,
                  () -> context.locate(verify.table()),
                  contents,
                  continuous,
                  verifications,
                  stores(),
                  budget,
                  timelines,
                  watcher,
                  clock);

          case BackupJob.Delete delete ->
              new DeleteHandler(delete, stores(), owner(), context.catalog(), context.onStep());
        };
    return new CheckedJob(
        job, handler, timelines, preconditions, context.signer(), context.deletions());
  }

  /** Returns whether the job or export after which a log pin is named is unfinished. */
  boolean holdsPin(String name) {
    return localPins.isHeld(name)
        || jobs().find(name).filter(job -> !job.report().hasEnded()).isPresent();
  }

  public FileExporter fileExporter() {
    return new FileExporter(
        chooser,
        localPins,
        stores(),
        budget,
        clock,
        context.checkpointInterval(),
        context.onStep());
  }

  /** Describes an export that needs a table's items, on any server. */
  public Optional<String> findExportOf(TableDefinition table) {
    return ChangeLogSettings.of(table).pins().keySet().stream().anyMatch(localPins::isHeld)
        ? Optional.of("an export to a file")
        : jobs().findExportOf(table.id()).map(id -> "the export " + id);
  }

  private void onStarted(BackupJob job) {
    CountDownLatch started = starting.get(job.id());
    if (started != null) {
      started.countDown();
    }
  }

  public Instant now() {
    return context.now();
  }

  public JobSubmitter submitter() {
    return submitter;
  }

  public BackupQueue jobs() {
    return context.jobs();
  }

  /** Returns the catalog. Waits briefly if this server has not yet compared it with the store. */
  public BackupCatalog catalog() {
    maintenance.awaitFirstSync();
    return maintenance.catalog();
  }

  public BackupStores stores() {
    return context.stores();
  }

  /**
   * Returns a source store, which must not be empty, or for null the configured store, which must
   * be mounted.
   */
  public ReadableStore store(@Nullable SourceStore source) {
    if (source != null) {
      return context.open(source);
    }
    return owner().readable(stores().settings());
  }

  /** Returns the only way to write to the backup store or a bucket. */
  public StoreOwner owner() {
    return context.owner();
  }

  public StorePreconditions preconditions() {
    return preconditions;
  }

  public StoreCalls storeCalls() {
    return storeCalls;
  }

  public ContinuousBackups continuous() {
    return continuous;
  }

  public BackupMaintenance maintenance() {
    return maintenance;
  }

  /** Returns the ID under which this deployment saves its state. */
  public String deployment() {
    return context.deployment();
  }

  /** Returns the ID of the table that has a name, even if its instance is unavailable. */
  public Optional<TableId> findRegistered(String account, String table, Deadline deadline) {
    return lookup.registration(account, table, deadline).map(TableRegistration::table);
  }

  /** Returns whether this deployment has completed the disaster recovery of a lost table. */
  public boolean wasRecovered(TableId lost) {
    return metadata.get(MetadataCollection.RECOVERED_TABLES, lost.toString()).isPresent();
  }

  /** Returns the definition of a table that can be backed up or exported. */
  public TableDefinition findSource(TableRef ref, CallContext call) {
    TableInfo table =
        lookup
            .find(ref, call)
            .orElseThrow(() ->
                new ServiceException(ErrorType.TABLE_NOT_FOUND, "Table not found: " + ref.name()));
    if (table.status() == TableStatus.CREATING || table.status() == TableStatus.DELETING) {
      throw new ServiceException(
          ErrorType.TABLE_IN_USE,
          "Table " + ref.name() + " is " + table.status() + "; only an ACTIVE table can be read.");
    }
    return table.definition();
  }

  /**
   * Starts a backup or export. Waits briefly for its snapshot, so that it normally excludes the
   * caller's later writes.
   */
  public <J extends BackupJob.Write> J startWriting(J request) {
    if (request.table().isIncompleteCopy()) {
      // The job would be refused its snapshot, but only after the caller had been told of success.
      throw TableErrors.incompleteCopy(request.table().name());
    }
    CountDownLatch started = new CountDownLatch(1);
    starting.put(request.id(), started);
    try {
      J job = submitter.start(request);
      awaitStart(job.id(), started);
      return job;
    } finally {
      starting.remove(request.id(), started);
    }
  }

  /** Returns whether a job has neither opened its input nor said why it cannot. */
  private static boolean isStarting(JobReport report) {
    return report.isRunning() && report.job().progress().isEmpty() && !report.problem().exists();
  }

  private void awaitStart(String id, CountDownLatch started) {
    Deadline deadline = Deadline.after(SNAPSHOT_WAIT);
    try {
      while (!started.await(
          Math.min(POLL_INTERVAL.toNanos(), deadline.remainingNanos()), TimeUnit.NANOSECONDS)) {
        if (deadline.hasPassed()
            || jobs().find(id).filter(job -> isStarting(job.report())).isEmpty()) {
          return;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (StorageException | ServiceException e) {
      // The job is accepted, so the request must not report a failure.
    }
  }

  public BackupVerifier verifier() {
    return new BackupVerifier(context, sources);
  }

  /**
   * Works on the backup that a deleted table leaves, until the deadline at most.
   *
   * @return whether it is complete; false once this service is closed
   */
  public boolean completeSystemBackup(LocatedTable sealed, Deadline deadline) {
    return !stopping
        && new SystemBackup(context, contents, storeCalls, continuous, submitter)
            .complete(sealed, deadline);
  }

  /**
   * Disables point-in-time recovery if a table is sealed, so that its deletion no longer waits for
   * a backup.
   */
  public Optional<TableDefinition> skipSystemBackup(TableRef ref, CallContext call) {
    return changeLogs
        .findSealed(ref, call)
        .map(table -> {
          ChangeLogSettings log = ChangeLogSettings.of(table.definition()).withoutRecovery();
          TableDefinition next = table.definition().with(ChangeLogSettings.SETTING, log);
          return editor.alter(table, next, call.deadline()).definition();
        });
  }

  /** Releases the running jobs, which resume on another server or after a restart. */
  @Deactivate
  @Override
  public void close() {
    instances.removeListener(listener);
    stopping = true;
    runner.interrupt();
    maintenance.close();
    continuous.close();
    pins.close();
    storeCalls.close();
    compressors.shutdown();
    runner.close();
  }
}
