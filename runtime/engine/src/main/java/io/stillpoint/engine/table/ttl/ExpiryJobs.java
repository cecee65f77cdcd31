package io.stillpoint.engine.table.ttl;

import io.stillpoint.api.coordination.Job;
import io.stillpoint.engine.admin.JobState.Stage;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.catalog.TableAccess;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.item.write.ItemWriter;
import io.stillpoint.engine.item.write.WriteCommitter;
import io.stillpoint.engine.job.JobDescription;
import io.stillpoint.engine.job.JobHandler;
import io.stillpoint.engine.job.JobKind;
import io.stillpoint.engine.job.JobMonitor;
import io.stillpoint.engine.job.JobReport;
import io.stillpoint.engine.job.JobRunner;
import io.stillpoint.engine.time.Countdown;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.engine.time.InstanceScheduler;
import io.stillpoint.engine.time.Scheduler;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TimeToLive;
import io.stillpoint.support.concurrent.Threads;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Runs one job in the {@code ttl} queue for each table that has TTL enabled. The job follows its
 * table across swaps, and ends when TTL is disabled or the table is deleted.
 *
 * <p>The job only keeps servers from duplicating work. It resumes from no checkpoint, and every
 * deletion is conditional, so it is harmless if two servers run it at once. Thread-safe.
 */
public final class ExpiryJobs implements JobKind, AutoCloseable {
  public static final String QUEUE = "ttl";

  private static final Duration RESTART_DELAY = Duration.ofMinutes(10);

  /** Each renewal of a lease blocks a thread for one commit. */
  private static final int RUNNER_THREADS = 8;

  private final BackendDirectory backends;
  private final TableDirectory tables;
  private final EngineClock clock;
  private final TableAccess access;
  private final ItemWriter writer;
  private final InstanceScheduler scheduler;
  private final JobRunner runner;

  /**
   * Runs the blocking steps of deletions. A sweep waits for its deletion, which bounds the threads.
   */
  private final ExecutorService workers =
      Executors.newCachedThreadPool(Threads.numberedFactory("stillpoint-ttl-write"));

  /** Jobs that ended recently. An orphaned table would otherwise get a new job in every pass. */
  private final Map<ExpiryTarget, Countdown> ended = new ConcurrentHashMap<>();

  /**
   * Starts claiming jobs.
   *
   * @param lease how long an unresponsive server keeps a job
   */
  public ExpiryJobs(
      BackendDirectory backends, TableDirectory tables, JobMonitor monitor, Duration lease) {

    this.backends = backends;
    this.tables = tables;
    this.clock = backends.clock();
    this.scheduler = new InstanceScheduler(clock, "ttl");
    this.access = new TableAccess(backends, tables, workers);
    this.writer = new ItemWriter(access, new WriteCommitter(access.workers()));
    this.runner =
        new JobRunner(monitor, this, Scheduler.elastic(clock, "ttl", RUNNER_THREADS), lease);
  }

  /** Submits a table's job unless it is already queued or running. Does not block. */
  public void start(TableDefinition table, TimeToLive ttl) {
    ExpiryTarget target = new ExpiryTarget(table.account(), table.name(), table.id(), ttl.space());
    ended.values().removeIf(Countdown::hasPassed);
    // After a database restore, the index of an ended job can be in use again.
    TableHandle served = tables.cached(table.account(), table.name());
    if (!ended.containsKey(target) || (served != null && target.isIn(served))) {
      runner.submit("ttl/" + table.id() + "/" + ttl.space(), target.encode());
    }
  }

  /** Schedules an immediate attempt to claim queued jobs. */
  public void wake() {
    runner.wake();
  }

  @Override
  public String queue() {
    return QUEUE;
  }

  @Override
  public JobDescription describe(JobReport report) {
    ExpiryTarget target = ExpiryTarget.decode(report.job().payload());
    return new JobDescription("ttl", "TTL deletion", Stage.CONTINUOUS)
        .table(target.account(), target.name());
  }

  @Override
  public String cancelAdvice(Job job) {
    return "To end it, disable TTL.";
  }

  @Override
  public JobHandler resume(Job job) {
    ExpiryTarget target = ExpiryTarget.decode(job.payload());
    return new ExpiryJobHandler(
        backends,
        tables,
        target,
        new ExpirySweep(access, writer, backends.batchSizers(), target, clock, job.progress()),
        scheduler,
        () -> ended.put(target, clock.after(RESTART_DELAY)));
  }

  /** Releases this server's jobs to other servers. Blocks for a few seconds at most. */
  @Override
  public void close() {
    runner.close();
    scheduler.close();
    workers.shutdownNow();
  }
}
