package io.stillpoint.plugins.config;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.admin.ChangeGuard;
import io.stillpoint.engine.admin.InstanceControl;
import io.stillpoint.plugins.config.Configurations.Running;
import io.stillpoint.plugins.config.InstanceTrial.Depth;
import io.stillpoint.plugins.config.InstanceTrial.Result;
import io.stillpoint.server.audit.AuditEvent;
import io.stillpoint.server.config.ConfigurationAudit;
import io.stillpoint.server.config.ConfigurationTracker;
import io.stillpoint.support.concurrent.Wait;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves one instance to new settings. An {@link InstanceTrial} first checks them while the instance
 * serves, for as long as that takes. The instance then restarts while its requests are suspended,
 * and returns to the old settings if it does not serve. Not thread-safe.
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
  private final AuditedChanges changes;
  private final Definition wanted;
  private final String name;
  private final Deadline quiet = Deadline.after(QUIET_TRIAL);
  private @Nullable InstanceTrial trial;

  /** Null unless the update has failed for good. */
  private @Nullable Outcome failure;

  InstanceUpdate(
      Configurations configurations,
      InstanceControl engine,
      ChangeGuard guard,
      AuditedChanges changes,
      Definition wanted) {
    this.configurations = configurations;
    this.engine = engine;
    this.guard = guard;
    this.changes = changes;
    this.wanted = wanted;
    name = wanted.instance();
  }

  /** Advances the update. Call it again until it is applied, or no longer wanted. */
  Outcome advance(Running running) throws IOException, InterruptedException {
    if (failure != null) {
      return failure;
    }
    StorageService current = configurations.storage(name).orElse(null);
    if (current == null || configurations.isUnusable(running)) {
      return replaceIdle(running);
    }
    boolean serving = current.isServedBy(engine);
    Optional<Depth> depth = trialDepth(running, current, serving);
    Result result = depth.isPresent() ? trial(depth.get()).check() : new Result.Passed();
    if (!(result instanceof Result.Passed)) {
      return outcomeOf(result);
    }
    close();
    return serving ? restart(running, current) : replaceIdle(running);
  }

  /** Returns empty if the backend supports no trial. */
  private Optional<Depth> trialDepth(Running running, StorageService current, boolean serving) {
    // A trial is a second configuration of the same factory PID.
    if (!wanted.factory() || !running.pid().equals(current.pid())) {
      return Optional.empty();
    }
    if (serving && current.isDurable() && current.canOverlap()) {
      return Optional.of(Depth.CONNECT);
    }
    return current.canValidate() ? Optional.of(Depth.VALIDATE) : Optional.empty();
  }

  private InstanceTrial trial(Depth depth) throws IOException {
    if (trial == null || trial.depth() != depth) {
      close();
      trial = new InstanceTrial(configurations, guard, wanted, depth);
    }
    return trial;
  }

  private Outcome outcomeOf(Result unpassed) throws IOException {
    return switch (unpassed) {
      case Result.Rejected rejected -> fail(rejected.reason());
      case Result.Unreachable unreachable -> refuse(unreachable.reason());
      case Result.Unverified unverified -> refuse(unverified.reason());
      default ->
          quiet.hasPassed()
              ? refuse("The new settings are still being tried.")
              : new Outcome.Pending();
    };
  }

  /**
   * Replaces an instance that does not serve. The engine verifies the database before it admits it.
   */
  private Outcome replaceIdle(Running running) throws IOException {
    changes.load(running, wanted);
    return new Outcome.Applied();
  }

  private Outcome restart(Running running, StorageService current)
      throws IOException, InterruptedException {
    if (!current.isDurable() && guard.holdsData(name)) {
      return fail(
          "The change needs a restart of the instance, which would lose its data in memory.");
    }
    guard.stamp(name);
    InstanceControl.Suspension suspension;
    try {
      suspension = engine.suspend(name);
    } catch (IllegalStateException e) {
      // The bundle is being updated. The next call tries again.
      return new Outcome.Pending();
    }
    try (suspension) {
      suspension.drain(Deadline.after(DRAIN_TIMEOUT));
      Running changed = configurations.replace(running, wanted);
      Optional<String> problem = awaitSuccessor(current);
      if (problem.isPresent()) {
        Outcome refused = fail(problem.get());
        StorageService failed = configurations.storage(name).orElse(current);
        configurations.replace(changed, running.definition());
        // The health check of the instances reports it if the old settings fail too.
        awaitSuccessor(failed);
        return refused;
      }
    }
    recordRestart(running.definition(), current.location());
    return new Outcome.Applied();
  }

  private void recordRestart(Definition old, String from) {
    LOG.info("Loaded {}", wanted);
    ConfigurationAudit.recordChange(
        wanted.toString(), old.values(), wanted.values(), AuditEvent.Result.DONE);
    String to = configurations.storage(name).map(StorageService::location).orElse(from);
    if (!to.equals(from) && guard.holdsData(name)) {
      LOG.info("Instance {} has moved from {} to {}", name, from, to);
    }
  }

  /** Waits until a service's successor serves, or returns why it does not. */
  private Optional<String> awaitSuccessor(StorageService previous) throws InterruptedException {
    String reason = "";
    for (Deadline end = Deadline.after(RESTART_TIMEOUT); !end.hasPassed(); ) {
      StorageService next = configurations.storage(name).orElse(previous);
      if (!next.equals(previous)) {
        boolean failed = next.hasFailed();
        reason = next.reason().orElse("");
        Optional<String> problem = failed ? Optional.of(reason) : guard.rejection(name);
        if (problem.isPresent() || next.isServedBy(engine)) {
          return problem;
        }
      }
      if (!Wait.pause(POLL_INTERVAL)) {
        throw new InterruptedException();
      }
    }
    return Optional.of(
        "The instance did not serve within %d s. %s To retry, save the file or run the command again."
            .formatted(RESTART_TIMEOUT.toSeconds(), reason));
  }

  private Outcome refuse(String reason) {
    return new Outcome.Refused(wanted, ConfigurationTracker.withPreviousSettings(reason));
  }

  private Outcome fail(String reason) throws IOException {
    close();
    failure = refuse(reason);
    return failure;
  }

  /** Ends the trial. */
  @Override
  public void close() throws IOException {
    if (trial != null) {
      InstanceTrial ended = trial;
      trial = null;
      ended.close();
    }
  }
}
