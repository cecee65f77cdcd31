package io.stillpoint.engine.ttl;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.Bulkhead;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.error.ErrorType;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.engine.job.JobHandler;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Runs an {@link ExpirySweep} for as long as its expiry index exists. Each step counts against the
 * instance's bulkhead like a request. The job always reports itself as blocked, because it never
 * completes and must not keep the jobs of other tables from starting.
 */
final class ExpiryJobHandler implements JobHandler {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration THROTTLE_DELAY = Duration.ofMillis(20);

  /** The runner renews the job's lease only between steps. */
  private static final Duration MAX_STEP_DELAY = Duration.ofSeconds(1);

  private final BackendDirectory backends;
  private final TableDirectory tables;
  private final ExpiryTarget target;
  private final ExpirySweep sweep;
  private final Runnable onEnd;
  private Deadline nextStep = Deadline.after(Duration.ZERO);

  ExpiryJobHandler(
      BackendDirectory backends,
      TableDirectory tables,
      ExpiryTarget target,
      ExpirySweep sweep,
      Runnable onEnd) {
    this.backends = backends;
    this.tables = tables;
    this.target = target;
    this.sweep = sweep;
    this.onEnd = onEnd;
  }

  @Override
  public Step step() {
    if (nextStep.hasPassed()) {
      Optional<TableHandle> table = findTable();
      if (table.isEmpty()) {
        onEnd.run();
        return new Step.Done(Bytes.utf8("gone"));
      }
      nextStep = Deadline.after(sweep(table.get()));
    }
    // The runner schedules in whole milliseconds, so round up.
    long millis =
        nextStep.hasPassed() ? 0 : TimeUnit.NANOSECONDS.toMillis(nextStep.remainingNanos()) + 1;
    return new Step.Blocked(
        Bytes.EMPTY, Duration.ofMillis(Math.min(millis, MAX_STEP_DELAY.toMillis())));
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
      return sweep.step(table.definition());
    } finally {
      bulkhead.exit();
    }
  }
}
