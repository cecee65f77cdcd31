package io.stillpoint.console.health;

import static org.apache.felix.hc.api.Result.Status.CRITICAL;
import static org.apache.felix.hc.api.Result.Status.OK;

import java.lang.management.ManagementFactory;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.osgi.service.component.annotations.Component;

/** Fails if threads are deadlocked. */
@Component(property = {"hc.name=threads", "hc.tags=" + HealthMonitor.LIVE})
public final class DeadlockCheck implements HealthCheck {
  @Override
  public Result execute() {
    long[] deadlocked = ManagementFactory.getThreadMXBean().findDeadlockedThreads();
    return deadlocked == null
        ? new Result(OK, "No deadlock")
        : new Result(
            CRITICAL,
            deadlocked.length
                + " threads are deadlocked. Take a thread dump with kill -QUIT, then restart the server.");
  }
}
