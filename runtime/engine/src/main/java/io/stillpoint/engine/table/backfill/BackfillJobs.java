package io.stillpoint.engine.table.backfill;

import io.stillpoint.api.coordination.Job;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.admin.JobState;
import io.stillpoint.engine.admin.JobState.Stage;
import io.stillpoint.engine.admin.PollerStatus;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.JobBudget;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.catalog.TableSizes;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.deployment.MetadataCollection;
import io.stillpoint.engine.job.JobBody;
import io.stillpoint.engine.job.JobDescription;
import io.stillpoint.engine.job.JobKind;
import io.stillpoint.engine.job.JobMonitor;
import io.stillpoint.engine.job.JobReport;
import io.stillpoint.engine.job.JobRunner;
import io.stillpoint.engine.job.JobSigning;
import io.stillpoint.engine.table.backfill.BackfillJobHandler.Payload;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.engine.time.Scheduler;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TimeToLive;
import io.stillpoint.support.concurrent.Threads;
import java.time.Duration;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/**
 * Runs index backfills as jobs in the {@code index-build} queue.
 *
 * <p>Any server of the deployment can run a job. Each step processes a few pages and counts against
 * the instance's bulkhead like a request, and only a few backfills work at once. The table
 * definition is authoritative: a job ends if its index no longer needs a backfill. Thread-safe.
 */
@Component(service = BackfillJobs.class)
public final class BackfillJobs implements JobKind, AutoCloseable {
  public static final String QUEUE = MetadataCollection.BACKFILL_JOBS.name();

  /** The job lease, sized to outlast one page on a slow database. */
  public static final Duration LEASE = Duration.ofSeconds(20);

  /**
   * The least time that the backfill of a vector index takes, in units of {@code
   * controlPlaneDelay}. In DynamoDB the table is ACTIVE minutes before the index, and a search in
   * between fails. The default of six seconds shows that to a client that polls every five.
   */
  private static final int VECTOR_BACKFILL_DELAYS = 24;

  private final BackendDirectory backends;
  private final EngineClock clock;
  private final SettingsSource settings;
  private final JobBudget budget;
  private final Metadata metadata;
  private final TableDirectory tables;

  private final TableSizes sizes;
  private final JobMonitor monitor;
  private final JobRunner runner;

  private enum State implements JobState {
    BACKFILLING,
    /** The job waits for a slot, or for its next attempt after a failure. */
    WAITING
  }

  @Activate
  public BackfillJobs(
      @Reference BackendDirectory backends,
      @Reference JobBudget budget,
      @Reference EngineClock clock,
      @Reference Metadata metadata,
      @Reference TableDirectory tables,
      @Reference TableSizes sizes,
      @Reference JobMonitor monitor,
      @Reference SettingsSource settings) {
    this(backends, budget, clock, metadata, tables, sizes, monitor, settings, LEASE);
  }

  public BackfillJobs(
      BackendDirectory backends,
      JobBudget budget,
      EngineClock clock,
      Metadata metadata,
      TableDirectory tables,
      TableSizes sizes,
      JobMonitor monitor,
      SettingsSource settings,
      Duration lease) {
    this.clock = clock;
    this.settings = settings;
    this.metadata = metadata;

    this.backends = backends;
    this.budget = budget;
    this.tables = tables;

    this.sizes = sizes;
    this.monitor = monitor;
    this.runner =
        monitor.newRunner(
            this, new Scheduler(clock, "index-build", Threads.forBackgroundWork()), lease);
  }

  /** Submits a backfill unless one is already queued or running. Does not block. */
  public void start(String instance, TableDefinition table, IndexDefinition index) {
    start(instance, table, index.space(), index.name());
  }

  /** Submits the backfill of a table's expiry index in the same way. */
  public void start(String instance, TableDefinition table, TimeToLive ttl) {
    start(instance, table, ttl.space(), "(TTL)");
  }

  private void start(String instance, TableDefinition table, int space, String index) {
    Payload payload =
        new Payload(
            instance,
            table.id(),
            space,
            new BackfillJobHandler.Names(table.account(), table.name(), index));
    runner.submit(jobName(table.id(), space), payload.encode());
  }

  /** Cancels the backfill of an index that is being deleted. Does not block. */
  public void cancel(TableId table, int space) {
    runner.cancel(jobName(table, space));
  }

  /** Schedules an immediate attempt to claim queued backfills. */
  public void wake() {
    runner.wake();
  }

  /** Returns whether this server takes no part in any backfill. */
  public boolean isIdle() {
    return runner.isIdle();
  }

  /** Returns the unfinished backfills of all servers. Blocks, and fails like {@link JobMonitor}. */
  public List<PollerStatus.Backfill> unfinished() {
    return monitor.unfinished(QUEUE).stream().map(BackfillJobs::toStatus).toList();
  }

  private static PollerStatus.Backfill toStatus(JobReport report) {
    Payload payload = Payload.decode(report.job().payload());
    return new PollerStatus.Backfill(
        payload.instance(),
        payload.names().table(),
        payload.names().index(),
        report.progress().done(),
        stateOf(report),
        report.problem().description());
  }

  @Override
  public MetadataCollection queue() {
    return MetadataCollection.BACKFILL_JOBS;
  }

  @Override
  public JobSigning signing(Job job) {
    return new JobSigning.Unsigned("It only fills an index that its table declares.");
  }

  @Override
  public JobBody body(Job job) {
    Payload payload = Payload.decode(job.payload());
    Duration vectorMinimum =
        settings.current().instantTables()
            ? Duration.ZERO
            : backends.controlPlaneDelay(payload.instance()).multipliedBy(VECTOR_BACKFILL_DELAYS);
    return new BackfillJobHandler(
        backends, budget, metadata, tables, sizes, payload, clock.after(vectorMinimum));
  }

  @Override
  public JobDescription describe(JobReport report) {
    Payload payload = Payload.decode(report.job().payload());
    String title = "Backfill of index " + payload.names().index();
    return new JobDescription("backfill", title, stateOf(report))
        .table(payload.names().account(), payload.names().table());
  }

  private static JobState stateOf(JobReport report) {
    if (report.job().result().equals(BackfillJobHandler.OBSOLETE)) {
      return Stage.CANCELED;
    }
    return report.problem().exists() ? State.WAITING : State.BACKFILLING;
  }

  @Override
  public String cancelAdvice(Job job) {
    return "To end it, delete its index or disable TTL.";
  }

  /** Releases this server's backfills to other servers. Blocks for a few seconds at most. */
  @Deactivate
  @Override
  public void close() {
    runner.close();
  }

  private static String jobName(TableId table, int space) {
    return table + "/" + space;
  }
}
