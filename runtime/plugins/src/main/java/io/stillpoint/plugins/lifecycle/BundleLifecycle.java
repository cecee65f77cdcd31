package io.stillpoint.plugins.lifecycle;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.CompatibilityResult;
import io.stillpoint.engine.admin.InstanceChecks;
import io.stillpoint.engine.admin.InstanceControl;
import io.stillpoint.engine.admin.InstanceControl.Instance;
import io.stillpoint.engine.admin.InstanceControl.Suspension;
import io.stillpoint.plugins.BackendBundle;
import io.stillpoint.plugins.BackendBundles;
import io.stillpoint.plugins.PluginActivity.Step;
import io.stillpoint.plugins.PluginChange;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops or replaces a bundle under load (RT-3). It suspends new requests, drains those in flight,
 * stops, updates and restarts the bundle, and resumes the requests once the instances serve again.
 * The old version stops before the new one starts, so an embedded database is never open twice.
 */
final class BundleLifecycle {
  /** Lets a new version retry a failure, such as a lock that the old one is about to release. */
  private static final Duration FAILURE_GRACE = Duration.ofSeconds(2);

  private static final Logger LOG = LoggerFactory.getLogger(BundleLifecycle.class);

  private final FrameworkOperations framework;
  private final InstanceControl engine;
  private final InstanceChecks checks;
  private final BackendBundles bundles;
  private final ChangeJournal journal;
  private final StuckBundles stuck;

  /** The IDs of the bundles that an operator has stopped. */
  private final Set<Long> stopped = ConcurrentHashMap.newKeySet();

  BundleLifecycle(
      FrameworkOperations framework,
      InstanceControl engine,
      InstanceChecks checks,
      BackendBundles bundles,
      ChangeJournal journal,
      StuckBundles stuck) {
    this.stuck = stuck;
    this.journal = journal;
    this.bundles = bundles;
    this.framework = framework;
    this.engine = engine;
    this.checks = checks;
  }

  /** How a stop or replacement has ended. */
  sealed interface Outcome {
    record Succeeded() implements Outcome {}

    /** The old version cannot be stopped, so nothing else was tried. */
    record NotStopped(String problem) implements Outcome {}

    /** The new version has failed and is stuck, so the old one cannot return. */
    record Stuck(String problem) implements Outcome {}

    /** The change has failed, and there was no old version to return to. */
    record Failed(String problem) implements Outcome {}

    /** The change has failed, and the old version serves again. */
    record RolledBack(String problem) implements Outcome {}

    /** The change has failed, and the old version does not serve either. */
    record RollbackFailed(String problem, String rollbackProblem) implements Outcome {}
  }

  /**
   * The outcome of a stop or replacement; {@link PluginChange} explains the counters.
   *
   * @param threads the threads still running the bundle's code right after it stopped
   */
  record Result(
      int inFlight,
      int aborted,
      int parked,
      Duration pause,
      Outcome outcome,
      List<Thread> threads) {
    /** Builds the report for the operator, waiting briefly for leftover threads to exit. */
    PluginChange toChange(
        PluginChange.Kind kind, String bundle, String backend, String before, String after)
        throws InterruptedException {
      return new PluginChange(
          kind,
          bundle,
          backend,
          before,
          after,
          List.of(),
          List.of(),
          inFlight,
          aborted,
          parked,
          pause,
          ThreadLeakDetector.describeLeaks(threads));
    }
  }

  /** An action on a stopped bundle. */
  @FunctionalInterface
  interface Change {
    void apply() throws BundleException;
  }

  /** Returns the names of a bundle's instances that match a filter. */
  List<String> instances(Bundle bundle, Predicate<Instance> filter) {
    return engine.instances(bundle.getBundleId()).stream()
        .filter(filter)
        .map(Instance::name)
        .toList();
  }

  List<String> serving(Bundle bundle) {
    return engine.serving(bundle.getBundleId());
  }

  /**
   * Replaces a bundle, and rolls back if the new version does not serve. The engine lets it serve
   * only after the compatibility check.
   *
   * @param oldJar null if there is no way back
   */
  Result replace(Bundle bundle, Path newJar, @Nullable Path oldJar) throws InterruptedException {
    journal.step(Step.PROBE);
    serving(bundle).forEach(checks::prepareForUpdate);
    try (SuspendedBundle suspended = new SuspendedBundle(bundle)) {
      Optional<String> refusal = drainAndStop(bundle, suspended);
      if (refusal.isPresent()) {
        return suspended.result(new Outcome.NotStopped(refusal.get()));
      }
      Optional<String> problem =
          restart(bundle, suspended, newJar, "The new bundle", FAILURE_GRACE);
      Outcome outcome;
      if (problem.isEmpty()) {
        outcome = new Outcome.Succeeded();
      } else if (oldJar == null) {
        outcome = new Outcome.Failed(problem.get());
      } else {
        outcome = rollBack(bundle, suspended, oldJar, problem.get());
      }
      if (!(outcome instanceof Outcome.RollbackFailed) && !stuck.contains(bundle)) {
        journal.step(Step.RESUME);
      }
      return suspended.result(outcome);
    }
  }

  private Outcome rollBack(Bundle bundle, SuspendedBundle suspended, Path oldJar, String problem)
      throws InterruptedException {
    if (stuck.contains(bundle)) {
      return new Outcome.Stuck(problem);
    }
    journal.step(Step.ROLL_BACK);
    LOG.warn("Rolling back {}: {}", bundle.getSymbolicName(), problem);
    suspended.stopper.rejectNewVersion();
    try {
      suspended.stop();
    } catch (BundleException e) {
      return new Outcome.Stuck(problem + " " + FrameworkOperations.reason(e));
    }
    Optional<String> rollbackProblem =
        restart(bundle, suspended, oldJar, "The old bundle", engine.timeLimits().start());
    if (rollbackProblem.isPresent()) {
      return new Outcome.RollbackFailed(problem, rollbackProblem.get());
    }
    journal.rolledBack();
    return new Outcome.RolledBack(problem);
  }

  /** Says what the compatibility check has left unproven. Returns an empty string if nothing. */
  String describeUnchecked(Bundle bundle) {
    return serving(bundle).stream()
        .flatMap(name -> checks.resultOfUpdate(name).problem(name).stream())
        .collect(Collectors.joining(" "));
  }

  /** Starts a bundle, without waiting for its instances. */
  void start(Bundle bundle) throws InterruptedException {
    stopped.remove(bundle.getBundleId());
    journal.step(Step.START);
    try {
      framework.start(bundle);
    } catch (BundleException e) {
      throw FrameworkOperations.failure(bundle.getSymbolicName() + " failed to start", e);
    }
  }

  /** Returns whether a bundle is meant to run, even if it has failed to start. */
  boolean shouldRun(Bundle bundle) {
    return bundle.getState() == Bundle.ACTIVE
        || (bundle.getState() != Bundle.UNINSTALLED && !stopped.contains(bundle.getBundleId()));
  }

  /** Returns why a bundle is stuck, if it is. */
  Optional<String> stuckReason(String symbolicName) {
    return stuck.reason(symbolicName);
  }

  /** Stops a bundle until {@link #start}. */
  void stopForOperator(Bundle bundle) throws InterruptedException {
    stopped.add(bundle.getBundleId());
    if (stop(bundle, () -> {}).outcome() instanceof Outcome.NotStopped failed) {
      throw new AdminException(failed.problem() + " Restart the server to release its resources.");
    }
  }

  /** Stops a stuck bundle whose code has returned after all, so that it can be changed again. */
  void release(Bundle bundle) throws BundleException, InterruptedException {
    // If this stop fails, it is not tried again.
    stuck.keepUntilRestart(bundle);
    journal.step(Step.STOP);
    stopperOf(bundle).stop();
    stuck.remove(bundle);
  }

  /** Drains and stops a bundle, then applies {@code afterStop}. */
  Result stop(Bundle bundle, Change afterStop) throws InterruptedException {
    try (SuspendedBundle suspended = new SuspendedBundle(bundle)) {
      Optional<String> refusal = drainAndStop(bundle, suspended);
      if (refusal.isPresent()) {
        return suspended.result(new Outcome.NotStopped(refusal.get()));
      }
      try {
        afterStop.apply();
      } catch (BundleException e) {
        return suspended.result(new Outcome.Failed(FrameworkOperations.reason(e)));
      }
      return suspended.result(new Outcome.Succeeded());
    }
  }

  /**
   * Restarts a stopped bundle from a jar, and returns why it does not serve.
   *
   * @param grace how long to wait for an instance that has failed.
   */
  private Optional<String> restart(
      Bundle bundle, SuspendedBundle suspended, Path jar, String subject, Duration grace)
      throws InterruptedException {
    try {
      journal.step(Step.START);
      framework.update(bundle, jar);
      framework.start(bundle);
    } catch (BundleException e) {
      return Optional.of(
          subject
              + " failed to start: "
              + FrameworkOperations.reason(e).replaceFirst("\\.?$", "."));
    }
    journal.step(Step.WAIT);
    Duration limit = engine.timeLimits().start();
    Deadline toConnect = Deadline.after(limit);
    // On a busy machine, the compatibility check is slow, and a rollback would be no faster.
    Deadline toJoin = Deadline.after(limit.multipliedBy(2));
    Deadline deadline;
    List<String> notServing;
    do {
      notServing = engine.awaitServing(bundle.getBundleId(), suspended.instances, grace);
      List<String> connected = instances(bundle, each -> each.joining() || each.isServing());
      deadline = connected.containsAll(notServing) ? toJoin : toConnect;
    } while (!notServing.isEmpty()
        && !deadline.hasPassed()
        && Collections.disjoint(notServing, instances(bundle, Instance::failed))
        && notServing.stream().allMatch(name -> componentProblem(bundle, name).isEmpty()));
    return notServing.isEmpty()
        ? Optional.empty()
        : Optional.of(describeProblems(bundle, notServing));
  }

  /** Returns why the bundle has not stopped. */
  private Optional<String> drainAndStop(Bundle bundle, SuspendedBundle suspended)
      throws InterruptedException {
    try {
      stuck.requireAbsent(bundle);
      suspended.drain();
      suspended.stop();
      return Optional.empty();
    } catch (BundleException e) {
      return Optional.of(FrameworkOperations.reason(e));
    }
  }

  private BundleStopper stopperOf(Bundle bundle) {
    return new BundleStopper(bundle, bundles.instanceNames(bundle), framework, engine, stuck);
  }

  /** Waits for instances to serve, and returns those that did not in time. */
  List<String> awaitServing(Bundle bundle, List<String> instances) throws InterruptedException {
    return engine.awaitServing(bundle.getBundleId(), instances, engine.timeLimits().start());
  }

  /** Explains why instances are not serving. Returns an empty string for an empty list. */
  String describeProblems(Bundle bundle, List<String> notServing) {
    List<String> problems = new ArrayList<>();
    for (String name : notServing) {
      String reason =
          engine.instances(bundle.getBundleId()).stream()
              .filter(instance -> instance.name().equals(name))
              .flatMap(instance -> instance.problem().stream())
              .findFirst()
              .or(() -> componentProblem(bundle, name))
              .orElse("It has registered no services; see the server log.");
      CompatibilityResult checked = checks.resultOfUpdate(name);
      String problem =
          checked instanceof CompatibilityResult.Failed
              ? checked.problem(name).orElseThrow()
              : "'" + name + "' did not begin to serve: " + reason;
      problems.add(problem.endsWith(".") ? problem : problem + ".");
    }
    return String.join(" ", problems);
  }

  /** Returns what in a started bundle's own code keeps it from serving. */
  Optional<String> findDefect(Bundle bundle) {
    if (!instances(bundle, instance -> true).isEmpty()) {
      return Optional.empty();
    }
    return bundles.instanceNames(bundle).stream()
        .flatMap(name -> componentProblem(bundle, name).stream())
        .findFirst();
  }

  private Optional<String> componentProblem(Bundle bundle, String instance) {
    BackendBundle backend = BackendBundle.declaredBy(bundle).get(0);
    return bundles.configured(backend).stream()
        .filter(configured -> configured.instance().equals(instance))
        .flatMap(configured -> bundles.unsatisfied(backend, configured.pid()).stream())
        .findFirst();
  }

  /**
   * Suspends the serving instances of a bundle until closed, and collects the statistics of the
   * change.
   */
  private final class SuspendedBundle implements AutoCloseable {
    private final List<String> instances;
    private final long startNanos;
    private final Map<String, Suspension> suspensions = new LinkedHashMap<>();
    private final List<Thread> threads = new ArrayList<>();
    private final BundleStopper stopper;
    private int inFlight;
    private int aborted;

    SuspendedBundle(Bundle bundle) {
      instances = serving(bundle);
      stopper = stopperOf(bundle);
      startNanos = System.nanoTime();
      try {
        for (String instance : instances) {
          suspensions.put(instance, engine.suspend(instance));
          inFlight += suspensions.get(instance).inFlight();
        }
      } catch (RuntimeException e) {
        close();
        throw e;
      }
    }

    void drain() throws InterruptedException {
      journal.step(Step.DRAIN);
      Deadline deadline = Deadline.after(engine.timeLimits().drain());
      for (Map.Entry<String, Suspension> suspended : suspensions.entrySet()) {
        String instance = suspended.getKey();
        int remaining = suspended.getValue().drain(deadline);
        if (remaining > 0) {
          LOG.warn(
              "{} calls on the backend instance '{}' did not finish within {} ms; stopping its"
                  + " bundle anyway.",
              remaining,
              instance,
              engine.timeLimits().drain().toMillis());
          aborted += remaining;
        }
      }
    }

    void stop() throws BundleException, InterruptedException {
      journal.step(Step.STOP);
      threads.addAll(stopper.stop());
    }

    Result result(Outcome outcome) {
      int parked = suspensions.values().stream().mapToInt(Suspension::parked).sum();
      Duration pause =
          suspensions.isEmpty() ? Duration.ZERO : Duration.ofNanos(System.nanoTime() - startNanos);
      journal.paused(pause, parked, aborted);
      return new Result(inFlight, aborted, parked, pause, outcome, threads);
    }

    @Override
    public void close() {
      suspensions.values().forEach(Suspension::close);
    }
  }
}
