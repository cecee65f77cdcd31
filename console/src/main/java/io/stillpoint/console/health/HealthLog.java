package io.stillpoint.console.health;

import io.stillpoint.console.health.CheckResult.Status;
import io.stillpoint.support.concurrent.Threads;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs each change in the status of the checks tagged {@link HealthMonitor#LOGGED}. Nothing else
 * logs their faults, such as an expiring certificate, and a server may have no other monitoring.
 */
@Component(service = HealthLog.class, immediate = true)
public final class HealthLog {
  private static final Logger LOG = LoggerFactory.getLogger(HealthLog.class);
  private static final long INTERVAL_SECONDS = 30;

  private final HealthMonitor monitor;
  private final ScheduledExecutorService timer = Threads.scheduler("stillpoint-admin-health", 1);

  /** The last status of each check. Guarded by this. */
  private final Map<String, Status> logged = new HashMap<>();

  @Activate
  public HealthLog(@Reference HealthMonitor monitor) {
    this.monitor = monitor;
    Future<?> _ =
        timer.scheduleWithFixedDelay(
            this::logChanges, INTERVAL_SECONDS, INTERVAL_SECONDS, TimeUnit.SECONDS);
  }

  @Deactivate
  void close() {
    timer.shutdownNow();
  }

  /** Runs the checks now. Blocks for a few seconds at most. */
  public synchronized void logChanges() {
    Map<String, CheckResult> worst = new HashMap<>();
    for (CheckResult result : monitor.checkTagged(HealthMonitor.LOGGED)) {
      worst.merge(
          result.check(), result, BinaryOperator.maxBy(Comparator.comparing(CheckResult::status)));
    }
    if (timer.isShutdown()) {
      // An interrupted check fails.
      return;
    }
    for (CheckResult result : worst.values()) {
      Status previous = logged.put(result.check(), result.status());
      if (result.ok() && previous != null && previous != Status.OK) {
        LOG.info("The health check '{}' is OK again", result.check());
      } else if (!result.ok() && previous != result.status()) {
        LOG.warn(
            "The health check '{}' reports {}: {}",
            result.check(),
            result.status(),
            result.detail());
      }
    }
  }
}
