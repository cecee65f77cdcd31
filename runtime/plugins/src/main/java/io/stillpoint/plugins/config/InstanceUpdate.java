package io.stillpoint.plugins.config;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.backend.UpdateMode;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.ChangeGuard;
import io.stillpoint.engine.admin.InstanceControl;
import io.stillpoint.plugins.config.Configurations.Running;
import io.stillpoint.server.audit.AuditEvent.Result;
import io.stillpoint.server.config.ConfigurationAudit;
import io.stillpoint.server.config.ConfigurationFile;
import io.stillpoint.support.concurrent.Wait;
import io.stillpoint.support.config.IdentityFile;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.osgi.service.cm.Configuration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves one instance to the settings in a changed file. Not thread safe.
 *
 * <p>A trial instance first checks the settings while the running one serves. If the backend can
 * open a database twice, the trial also connects, for as long as that takes, and the engine
 * verifies its database. The instance then restarts while its requests are suspended, and returns
 * to the old settings if it does not serve.
 */
final class InstanceUpdate implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(InstanceUpdate.class);
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(5);

  /** Requests resume sooner. This only limits the wait before a rollback. */
  private static final Duration RESTART_TIMEOUT = Duration.ofSeconds(60);

  /** How long a trial may be silent before it counts as a problem. */
  private static final Duration QUIET_TRIAL = Duration.ofSeconds(10);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  private final Configurations configurations;
  private final InstanceControl engine;
  private final ChangeGuard guard;
  private final ConfigurationFile file;
  private final String name;
  private final Deadline quiet = Deadline.after(QUIET_TRIAL);

  /** Null unless a trial is running. */
  private @Nullable Configuration trial;

  private boolean trialConnects;

  /** Why the update has failed for good, or null. */
  private @Nullable String failure;

  /** How far the update has come. */
  sealed interface State {
    /** The running configuration equals the file. */
    record Applied() implements State {}

    /** It is too early to tell. */
    record Pending() implements State {}

    /** The file is not in effect, for a reason that the operator should see. */
    record Refused(String reason) implements State {}
  }

  /** What a trial has shown so far. */
  private sealed interface TrialResult {
    /** The instance may move to the new settings. */
    record Passed() implements TrialResult {}

    /** It is too early to tell. */
    record Pending() implements TrialResult {}

    /** The trial has a problem that may still go away. */
    record Blocked(String reason) implements TrialResult {}

    /** The settings are wrong, and the update has failed for good. */
    record Rejected(String reason) implements TrialResult {}
  }

  InstanceUpdate(
      Configurations configurations,
      InstanceControl engine,
      ChangeGuard guard,
      ConfigurationFile file) {
    this.configurations = configurations;
    this.engine = engine;
    this.guard = guard;
    this.file = file;
    name = file.instance();
  }

  /**
   * Advances the update. Call it again until the running configuration equals the file.
   *
   * @param running the configuration of the same instance and backend
   * @param loader applies the file if the instance does not serve
   */
  State advance(Running running, ConfigurationLoader loader)
      throws IOException, InterruptedException {
    if (failure != null) {
      return new State.Refused(failure);
    }
    ServiceReference<StorageEngine> current = currentService().orElse(null);
    if (current == null || configurations.isUnusable(running)) {
      // There is nothing to keep. The engine still verifies the database before it admits it.
      loader.load(running, file);
      return new State.Applied();
    }
    boolean serving = isServing(current);
    boolean durable = Boolean.parseBoolean(text(current, BackendProperties.DURABLE));
    boolean connects =
        serving
            && durable
            && declares(current, BackendProperties.UPDATE_MODE, UpdateMode.OVERLAPPING);
    // A trial is a second configuration of the same factory PID, which takes a file with a label.
    boolean fromFactory =
        file.hasLabel() && running.pid().equals(text(current, Constants.SERVICE_PID));
    // A backend that declares a location also supports trials that only validate.
    boolean canValidate = current.getProperty(IdentityFile.LOCATION) != null;
    if (fromFactory && (connects || canValidate)) {
      if (trial == null || trialConnects != connects) {
        close();
        trial = configurations.startTrial(file, !connects);
        trialConnects = connects;
      }
      TrialResult result = checkTrial(trial, quiet);
      if (result instanceof TrialResult.Pending) {
        return new State.Pending();
      }
      if (result instanceof TrialResult.Blocked blocked) {
        return new State.Refused(blocked.reason());
      }
      if (result instanceof TrialResult.Rejected rejected) {
        return fail(rejected.reason());
      }
    }
    close();
    if (!serving) {
      loader.load(running, file);
      return new State.Applied();
    }
    if (!durable && guard.holdsData(name)) {
      return fail(
          "The change needs a restart of the instance, which would lose its data in memory.");
    }
    return restart(running, current);
  }

  /**
   * Runs only the trial, and returns why it has failed. It connects unless the instance has its
   * database to itself.
   */
  Optional<String> test() throws IOException {
    trialConnects =
        currentService()
            .filter(this::isServing)
            .filter(
                current ->
                    !declares(current, BackendProperties.UPDATE_MODE, UpdateMode.OVERLAPPING))
            .isEmpty();
    Configuration started = configurations.startTrial(file, !trialConnects);
    trial = started;
    Deadline deadline = Deadline.after(RESTART_TIMEOUT);
    TrialResult result = checkTrial(started, deadline);
    while (result instanceof TrialResult.Pending && Wait.pause(POLL_INTERVAL)) {
      result = checkTrial(started, deadline);
    }
    if (result instanceof TrialResult.Rejected rejected) {
      return Optional.of(rejected.reason());
    } else if (result instanceof TrialResult.Blocked blocked) {
      return Optional.of(
          deadline.hasPassed()
              ? "It did not connect in " + RESTART_TIMEOUT.toSeconds() + " s."
              : blocked.reason());
    }
    return result instanceof TrialResult.Passed
        ? Optional.empty()
        : Optional.of("The test was interrupted.");
  }

  private TrialResult checkTrial(Configuration trial, Deadline patience) {
    String filter = "(" + Constants.SERVICE_PID + "=" + trial.getPid() + ")";
    ServiceReference<StorageEngine> storage =
        configurations.services(StorageEngine.class, filter).stream().findAny().orElse(null);
    Optional<String> invalid = configurations.problem(trial.getPid());
    if (invalid.isPresent()) {
      return new TrialResult.Rejected(invalid.get());
    }
    if (storage != null && !trialConnects) {
      return new TrialResult.Passed();
    }
    if (storage == null || !reportsServing(storage)) {
      if (storage != null
          && storage.getProperty(BackendProperties.STATUS_REASON) instanceof String reason
          && !reason.isEmpty()) {
        return new TrialResult.Blocked(reason);
      }
      return patience.hasPassed()
          ? new TrialResult.Blocked("The new settings are still being tried.")
          : new TrialResult.Pending();
    }
    Optional<ServiceReference<CoordinationStore>> store =
        configurations.services(CoordinationStore.class, filter).stream().findAny();
    try {
      Optional<String> refusal =
          guard.verify(
              name,
              text(storage, IdentityFile.LOCATION),
              configurations.context().getService(storage),
              store.map(configurations.context()::getService).orElse(null));
      return refusal.isPresent()
          ? new TrialResult.Rejected(refusal.get())
          : new TrialResult.Passed();
    } catch (AdminException e) {
      return new TrialResult.Blocked("The database cannot be verified yet: " + e.getMessage());
    } finally {
      configurations.context().ungetService(storage);
      store.ifPresent(configurations.context()::ungetService);
    }
  }

  private State restart(Running running, ServiceReference<StorageEngine> current)
      throws IOException, InterruptedException {
    guard.stamp(name);
    InstanceControl.Suspension suspension;
    try {
      suspension = engine.suspend(name);
    } catch (IllegalStateException e) {
      // The bundle is being updated. The next call tries again.
      return new State.Pending();
    }
    String from = text(current, IdentityFile.LOCATION);
    try (suspension) {
      suspension.drain(Deadline.after(DRAIN_TIMEOUT));
      Running changed = configurations.replace(running, file);
      Optional<String> problem = awaitRestart(current);
      if (problem.isPresent()) {
        State refused = fail(problem.get());
        ServiceReference<StorageEngine> failed = currentService().orElse(current);
        configurations.replace(changed, running.file());
        // The health check of the instances reports it if the old settings fail too.
        awaitRestart(failed);
        return refused;
      }
      LOG.info("Loaded {}", file);
      ConfigurationAudit.recordChange(running.file().values(), file, Result.DONE);
      String to = currentService().map(next -> text(next, IdentityFile.LOCATION)).orElse(from);
      if (!to.equals(from) && guard.holdsData(name)) {
        LOG.info("Instance {} has moved from {} to {}", name, from, to);
      }
      return new State.Applied();
    }
  }

  /** Waits until a service's successor serves, or returns why it does not. */
  private Optional<String> awaitRestart(ServiceReference<StorageEngine> previous)
      throws InterruptedException {
    String reason = "";
    for (Deadline end = Deadline.after(RESTART_TIMEOUT); !end.hasPassed(); ) {
      ServiceReference<StorageEngine> next = currentService().orElse(previous);
      if (!next.equals(previous)) {
        boolean failed = declares(next, BackendProperties.STATUS, InstanceStatus.FAILED);
        reason = text(next, BackendProperties.STATUS_REASON);
        Optional<String> problem = failed ? Optional.of(reason) : guard.rejection(name);
        if (problem.isPresent() || isServing(next)) {
          return problem;
        }
      }
      if (!Wait.pause(POLL_INTERVAL)) {
        throw new InterruptedException();
      }
    }
    return Optional.of(
        "The instance did not serve within %d s. %s Save the file again to retry."
            .formatted(RESTART_TIMEOUT.toSeconds(), reason));
  }

  private Optional<ServiceReference<StorageEngine>> currentService() {
    return configurations.storage(name);
  }

  /** Returns whether a service property holds the name of a constant. */
  private static boolean declares(ServiceReference<?> service, String property, Enum<?> constant) {
    return text(service, property).equals(constant.name());
  }

  /** Returns what the backend itself says. An instance that declares no status is serving. */
  private static boolean reportsServing(ServiceReference<?> service) {
    return text(service, BackendProperties.STATUS).isEmpty()
        || declares(service, BackendProperties.STATUS, InstanceStatus.SERVING);
  }

  /** Returns whether the engine, and not only the backend, counts the instance as serving. */
  private boolean isServing(ServiceReference<StorageEngine> service) {
    return engine.instances((Long) service.getProperty(Constants.SERVICE_BUNDLEID)).stream()
        .anyMatch(instance -> instance.name().equals(name) && instance.isServing());
  }

  private State fail(String problem) throws IOException {
    failure = problem;
    close();
    return new State.Refused(problem);
  }

  private static String text(ServiceReference<?> service, String property) {
    return Objects.toString(service.getProperty(property), "");
  }

  /** Ends the trial. */
  @Override
  public void close() throws IOException {
    if (trial != null) {
      Configuration ended = trial;
      trial = null;
      ended.delete();
    }
  }
}
