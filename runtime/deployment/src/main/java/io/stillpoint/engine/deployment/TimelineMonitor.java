package io.stillpoint.engine.deployment;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.InstanceState;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.engine.time.InstanceScheduler;
import io.stillpoint.engine.time.Scheduler;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.support.concurrent.Wait;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has {@link Timelines} verify and stamp each serving instance periodically, and a last time at
 * shutdown, so that no earlier copy can pass for the database afterward. Thread-safe.
 */
@Component(service = TimelineMonitor.class, immediate = true)
public final class TimelineMonitor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TimelineMonitor.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration CLOSE_POLL_INTERVAL = Duration.ofMillis(2);

  private final BackendDirectory backends;
  private final Timelines timelines;
  private final Scheduler timer;
  private final InstanceScheduler checks;

  /** The instances whose check has not ended. A slow one is not queued up again. */
  private final Set<String> running = ConcurrentHashMap.newKeySet();

  /** Starts the monitor without accessing a database. */
  @Activate
  public TimelineMonitor(
      @Reference BackendDirectory backends,
      @Reference EngineClock clock,
      @Reference Timelines timelines) {
    this.backends = backends;
    this.timelines = timelines;
    timer = new Scheduler(clock, "timelines", 1);
    checks = new InstanceScheduler(clock, "timeline");
    timer.repeat(this::reviewAll, Timelines.INTERVAL, Timelines.INTERVAL);
  }

  private void reviewAll() {
    for (InstanceState instance : backends.instances()) {
      String name = instance.name();
      if (instance.isServing() && instance.properties().durable() && running.add(name)) {
        checks.schedule(name, () -> review(name), Duration.ZERO);
      }
    }
  }

  private void review(String instance) {
    try {
      timelines.review(instance, Deadline.after(TIMEOUT));
    } catch (StorageException | ServiceException e) {
      LOG.debug("Cannot verify the instance '{}': {}", instance, e.getMessage());
    } finally {
      running.remove(instance);
    }
  }

  @Deactivate
  @Override
  public void close() {
    if (!timer.isClosed()) {
      timer.close();
      reviewAll();
      Wait.until(Deadline.after(CLOSE_TIMEOUT), CLOSE_POLL_INTERVAL, running::isEmpty);
      checks.close();
    }
  }
}
