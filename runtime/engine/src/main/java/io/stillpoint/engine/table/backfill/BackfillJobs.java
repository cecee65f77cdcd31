package io.stillpoint.engine.table.backfill;

import io.stillpoint.api.coordination.Job;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.job.JobKind;
import io.stillpoint.engine.job.JobRunner;
import io.stillpoint.engine.time.Scheduler;
import java.time.Duration;
import java.util.List;

/**
 * Runs index backfills as jobs in the {@code index-build} queue.
 *
 * <p>Any server of the cluster can run a job. Each step processes one page and counts against the
 * instance's bulkhead like a request, so many backfills can share a few threads. The table
 * definition is authoritative: a job ends if its index no longer needs a backfill. Thread-safe.
 */
public final class BackfillJobs implements JobKind<BackfillJobHandler>, AutoCloseable {
  public static final String QUEUE = "index-build";

  /** The job lease, sized to outlast one page on a slow database. */
  public static final Duration LEASE = Duration.ofSeconds(20);

  private final BackendDirectory backends;
  private final TableDirectory tables;

  private final JobRunner<BackfillJobHandler> runner;

  public BackfillJobs(
      BackendDirectory backends, TableDirectory tables, NameRegistry registry, Duration lease) {

    this.backends = backends;
    this.tables = tables;

    this.runner =
        new JobRunner<>(registry, this, new Scheduler(backends.clock(), "index-build", 2), lease);
  }

  /** Submits a backfill unless one is already queued or running. Does not block. */
  public void start(String instance, TableId table, int space) {
    BackfillJobHandler.Payload payload = new BackfillJobHandler.Payload(instance, table, space);
    runner.submit(jobName(table, space), payload.encode());
  }

  /** Cancels the backfill of an index that is being deleted. Does not block. */
  public void cancel(TableId table, int space) {
    runner.cancel(jobName(table, space));
  }

  /** Schedules an immediate attempt to claim queued backfills. */
  public void wake() {
    runner.wake();
  }

  /** Returns the status of this server's backfills. */
  public List<BackfillStatus> running() {
    return runner.status().stream().map(job -> job.handler().status(job.problem())).toList();
  }

  @Override
  public String queue() {
    return QUEUE;
  }

  /** Returns the table that a job of this queue works on. */
  public static TableId tableOf(Job job) {
    return BackfillJobHandler.Payload.decode(job.payload()).table();
  }

  @Override
  public BackfillJobHandler resume(Job job) {
    BackfillJobHandler.Payload payload = BackfillJobHandler.Payload.decode(job.payload());

    return new BackfillJobHandler(backends, tables, payload, job.progress());
  }

  /** Releases this server's backfills to other servers. Blocks for a few seconds at most. */
  @Override
  public void close() {
    runner.close();
  }

  private static String jobName(TableId table, int space) {
    return table + "/" + space;
  }
}
