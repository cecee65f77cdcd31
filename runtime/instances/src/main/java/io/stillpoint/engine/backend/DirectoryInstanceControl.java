package io.stillpoint.engine.backend;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.admin.InstanceControl;
import io.stillpoint.engine.admin.RolloutSettings;
import io.stillpoint.engine.backend.settings.SettingsSource;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Implements {@link InstanceControl} on top of the {@link BackendDirectory}. */
@Component
public final class DirectoryInstanceControl implements InstanceControl {
  private final BackendDirectory directory;
  private final BackendServices services;
  private final RequestSuspensions suspensions;
  private final SettingsSource settings;

  @Activate
  public DirectoryInstanceControl(
      @Reference BackendDirectory directory,
      @Reference BackendServices services,
      @Reference RequestSuspensions suspensions,
      @Reference SettingsSource settings) {
    this.directory = directory;
    this.services = services;
    this.suspensions = suspensions;
    this.settings = settings;
  }

  @Override
  public List<Instance> instances(long bundleId) {
    return directory.instances().stream()
        .filter(state -> state.properties().provider().bundleId() == bundleId)
        .map(this::describe)
        .toList();
  }

  private Instance describe(InstanceState state) {
    boolean home = state.name().equals(settings.current().home());
    boolean inMemory = !state.rejected() && !state.properties().durable();
    boolean failed = state.isRefused() || state.properties().status() == InstanceStatus.FAILED;
    return new Instance(
        state.name(),
        home,
        inMemory,
        directory.isShared(state.name()),
        failed,
        state.isJoining(),
        state.problem());
  }

  @Override
  public List<String> awaitServing(long bundleId, List<String> names, Duration timeout)
      throws InterruptedException {
    Deadline deadline = Deadline.after(timeout);
    Semaphore changes = new Semaphore(0);
    Consumer<String> listener = instance -> changes.release();
    services.addListener(listener);
    try {
      while (true) {
        List<String> serving = serving(bundleId);
        if (serving.containsAll(names)
            || !changes.tryAcquire(deadline.remainingNanos(), TimeUnit.NANOSECONDS)) {
          return names.stream().filter(name -> !serving.contains(name)).toList();
        }
        changes.drainPermits();
      }
    } finally {
      services.removeListener(listener);
    }
  }

  @Override
  public Suspension suspend(String instance) {
    RequestSuspension suspension =
        suspensions.suspend(instance, RequestSuspensions.DEFAULT_TIMEOUT);
    return new Suspension() {
      @Override
      public int inFlight() {
        return directory.bulkhead(instance).inFlight();
      }

      @Override
      public int parked() {
        return suspension.totalParked();
      }

      @Override
      public int drain(Deadline deadline) throws InterruptedException {
        return suspensions.drain(instance, deadline);
      }

      @Override
      public void close() {
        suspension.close();
      }
    };
  }

  @Override
  public RolloutSettings timeLimits() {
    return settings.current().rollouts();
  }

  @Override
  public void excludeBundle(long bundleId, List<String> instances) {
    services.excludeBundle(bundleId, instances);
  }

  @Override
  public void includeBundle(long bundleId) {
    services.includeBundle(bundleId);
  }
}
