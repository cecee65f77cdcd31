package io.stillpoint.console.health;

import static org.apache.felix.hc.api.Result.Status.CRITICAL;
import static org.apache.felix.hc.api.Result.Status.OK;
import static org.apache.felix.hc.api.Result.Status.WARN;

import io.stillpoint.plugins.Plugins;
import io.stillpoint.plugins.StuckPlugin;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Optional;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.apache.felix.hc.api.ResultLog;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Fails if threads are deadlocked, or if a restart would replace a bundle that is stuck. */
@Component(property = {"hc.name=threads", "hc.tags=" + HealthMonitor.LIVE})
public final class BlockedThreadsCheck implements HealthCheck {
  @Reference volatile Optional<Plugins> plugins;

  @Override
  public Result execute() {
    List<StuckPlugin> stuck = plugins.map(Plugins::stuck).orElse(List.of());
    ResultLog log = new ResultLog();
    for (StuckPlugin each : stuck) {
      log.add(
          new ResultLog.Entry(each.restartChangesVersion() ? CRITICAL : WARN, each.description()));
    }
    long[] deadlocked = ManagementFactory.getThreadMXBean().findDeadlockedThreads();
    if (deadlocked != null) {
      // The deadlock of a stuck bundle would come back at each start.
      log.add(
          new ResultLog.Entry(
              stuck.isEmpty() ? CRITICAL : WARN,
              deadlocked.length
                  + " threads are deadlocked. Take a thread dump with kill -QUIT, then restart the server."));
    }
    return log.iterator().hasNext() ? new Result(log) : new Result(OK, "No deadlock");
  }
}
