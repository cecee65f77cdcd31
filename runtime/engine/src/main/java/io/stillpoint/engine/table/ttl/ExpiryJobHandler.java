package io.stillpoint.engine.table.ttl;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.admin.Problem;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.Bulkhead;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.job.JobHandler;
import io.stillpoint.engine.time.InstanceScheduler;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Runs an {@link ExpirySweep} for as long as its expiry index exists. The sweep runs on the threads
 * of its table's instance and counts against that instance's bulkhead like a request.
 *
 * <p>The job's steps only supervise the sweep. They report the job as blocked, because it never
 * completes and must not keep the jobs of other tables from starting.
 */
final class ExpiryJobHandler implements JobHandler {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration THROTTLE_DELAY = Duration.ofMillis(20);

  /** The runner renews the job's lease only between steps. */
  private static final Duration STEP_DELAY = Duration.ofSeconds(1);

  private final BackendDirectory backends;
  private final TableDirectory tables;
  private final ExpiryTarget target;
  private final ExpirySweep sweep;
  private final InstanceScheduler scheduler;
  private final Runnable onEnd;
  private Bytes reported;
  private boolean started;
  private volatile boolean stopped;
  private volatile @Nullable RuntimeException failure;

  ExpiryJobHandler(
      BackendDirectory backends,
      TableDirectory tables,
      ExpiryTarget target,
      ExpirySweep sweep,
      InstanceScheduler scheduler,
      Runnable onEnd) {
    this.backends = backends;
    this.tables = tables;
    this.target = target;
    this.sweep = sweep;
    this.scheduler = scheduler;
    this.onEnd = onEnd;
    reported = sweep.position();
  }

  @Override
  public Step step() {
    if (!started) {
      findTable().ifPresentOrElse(table -> schedule(table, Duration.ZERO), this::close);
      started = true;
    }
    // Report progress before a failure that followed it, or the job would look stalled.
    if (failure != null && sweep.position().equals(reported)) {
      throw failure;
    }
    if (stopped) {
      onEnd.run();
      return new Step.Done(Bytes.utf8("gone"));
    }
    reported = sweep.position();
    return new Step.Blocked(reported, STEP_DELAY);
  }

  @Override
  public Problem problem() {
    return Problem.forOperator(Problem.Code.FAILURE, sweep.problem());
  }

  @Override
  public Work work() {
    return new Work(sweep.processed(), 0);
  }

  @Override
  public void close() {
    stopped = true;
  }

  private void schedule(TableHandle table, Duration delay) {
    scheduler.schedule(table.instance(), this::continueSweep, delay);
  }

  private void continueSweep() {
    try {
      if (!stopped) {
        findTable().ifPresentOrElse(table -> schedule(table, sweep(table)), this::close);
      }
    } catch (RuntimeException e) {
      failure = e;
    } catch (Error e) {
      // Without a failure, the job would keep its lease and delete nothing.
      failure = new IllegalStateException(e);
    }
  }

  private Optional<TableHandle> findTable() {
    Deadline deadline = Deadline.after(TIMEOUT);
    try {
      TableHandle cached = tables.open(target.account(), target.name(), deadline);
      // Another server may have enabled TTL since this one cached the definition.
      return Optional.of(target.isIn(cached) ? cached : tables.reopen(cached, deadline))
          .filter(target::isIn);
    } catch (ServiceException e) {
      if (e.type() == ErrorType.RESOURCE_NOT_FOUND) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private Duration sweep(TableHandle table) {
    Bulkhead bulkhead = backends.bulkhead(table.instance());
    if (backends.suspensions().find(table.instance()) != null || !bulkhead.tryEnter()) {
      return THROTTLE_DELAY;
    }
    try {
      long start = backends.clock().nanoTime();
      Duration pause = sweep.step(table);
      Duration work = Duration.ofNanos(backends.clock().nanoTime() - start);
      return pause.plus(backends.budget().restAfter(work, List.of(table.instance())));
    } finally {
      bulkhead.exit();
    }
  }
}
