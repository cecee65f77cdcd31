package io.stillpoint.plugins.probation;

import io.stillpoint.engine.admin.CallCounts;
import io.stillpoint.engine.admin.CallStatistics;
import io.stillpoint.engine.admin.CompatibilityResult;
import io.stillpoint.engine.admin.InstanceChecks;
import io.stillpoint.engine.admin.InstanceControl;
import io.stillpoint.engine.admin.PluginStanding;
import io.stillpoint.plugins.BackendBundle;
import io.stillpoint.plugins.BackendBundles;
import io.stillpoint.plugins.jar.PluginState;
import io.stillpoint.plugins.jar.PluginStore;
import io.stillpoint.plugins.jar.ProbationState;
import io.stillpoint.server.audit.Actor;
import io.stillpoint.server.audit.AuditEvent;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches each new version until it has served for the probation time, or has failed. It needs no
 * metadata store, whose own backend may be the one that fails.
 *
 * <p>The caller serializes the changes and observations. Any thread may ask for a standing.
 */
public final class Probation {
  /** A probation may be as short as the canary time. The rollout must still see a slowdown. */
  private static final Duration SLOWDOWN_EXTENSION = Duration.ofMinutes(1);

  /** The time between the calls of {@link #observe()}. */
  public static final Duration INTERVAL = VersionWatch.INTERVAL;

  private static final Logger LOG = LoggerFactory.getLogger(Probation.class);

  private final PluginStore store;
  private final BackendBundles bundles;
  private final InstanceControl engine;
  private final InstanceChecks checks;
  private final CallStatistics statistics;

  /** By symbolic name. */
  private final Map<String, VersionWatch> watches = new ConcurrentHashMap<>();

  public Probation(
      PluginStore store,
      BackendBundles bundles,
      InstanceControl engine,
      InstanceChecks checks,
      CallStatistics statistics) {
    this.store = store;
    this.bundles = bundles;
    this.engine = engine;
    this.checks = checks;
    this.statistics = statistics;
  }

  /** Returns the recent calls of each serving instance, for comparison with the next version. */
  public Map<String, CallCounts> baseline(Bundle bundle) {
    List<String> serving = engine.serving(bundle.getBundleId());
    // If none serves, the new version has to bring them back before it has proved anything.
    return (serving.isEmpty() ? instances(bundle) : serving)
        .stream().collect(Collectors.toMap(name -> name, name -> statistics.read(name).recent()));
  }

  /** Begins to watch an update whose state has been saved. */
  public void begin(String bundle, ProbationState update, Map<String, CallCounts> baseline) {
    watches.put(bundle, new VersionWatch(bundle, update, baseline, statistics, checks));
    audit(bundle, update, AuditEvent.Result.STARTED, "");
  }

  /** Forgets what was observed of a version that is being replaced. */
  public void end(String bundle) {
    watches.remove(bundle);
  }

  /** Returns how the installed version of a bundle stands. */
  public PluginStanding standing(String bundle) {
    return bundles
        .find(bundle)
        .map(this::standing)
        .orElseGet(() -> new PluginStanding.NotRun("The bundle is not loaded on this server."));
  }

  private PluginStanding standing(BackendBundle backend) {
    Optional<ProbationState> update = updateOf(backend);
    Optional<String> failure = update.flatMap(ProbationState::failure);
    if (failure.isPresent()) {
      return new PluginStanding.Failed(failure.get(), update.orElseThrow().reversible());
    } else if (!backend.isActive()) {
      return new PluginStanding.NotRun("The bundle is stopped on this server.");
    } else if (update.isEmpty()) {
      return engine.serving(backend.bundle().getBundleId()).isEmpty()
          ? VersionWatch.NO_INSTANCE
          : new PluginStanding.Settled();
    }
    VersionWatch watch = watches.get(backend.bundle().getSymbolicName());
    return watch == null ? VersionWatch.UNOBSERVED : watch.standing();
  }

  /** Returns sentences for the operator if a bundle is on probation, or has failed it. */
  public Optional<String> describe(BackendBundle backend) {
    PluginStanding standing = standing(backend);
    if (standing instanceof PluginStanding.OnProbation watched) {
      return Optional.of(
          "%s is on probation, and has served %d of %d s. %s"
              .formatted(
                  backend.title(),
                  watched.served().toSeconds(),
                  engine.timeLimits().probation().toSeconds(),
                  watched.evidence() + watched.slowdown().map(text -> " " + text).orElse("")));
    } else if (standing instanceof PluginStanding.Failed failed) {
      return Optional.of(
          "%s has failed its probation: %s %s"
              .formatted(
                  backend.title(),
                  failed.reason(),
                  failed.reversible()
                      ? "If it stays installed, run backend:rollback."
                      : "It cannot be rolled back, so it stays. Update to a corrected version."));
    }
    return Optional.empty();
  }

  /**
   * Describes the compatibility checks of serving instances that are incomplete, or that have
   * failed with no probation to act on them. Any thread may call this.
   */
  public List<String> checkWarnings(BackendBundle backend) {
    return engine.serving(backend.bundle().getBundleId()).stream()
        .flatMap(name -> checkWarning(backend, name).stream())
        .toList();
  }

  /** Warns of a slow version, also where no rollout waits for it. Any thread may call this. */
  public Optional<String> slowdownWarning(BackendBundle backend) {
    return standing(backend) instanceof PluginStanding.OnProbation watched
        ? watched
            .slowdown()
            .map(text ->
                "With %s, %s If the update is the cause, run backend:rollback."
                    .formatted(backend.title(), text))
        : Optional.empty();
  }

  private Optional<String> checkWarning(BackendBundle backend, String instance) {
    CompatibilityResult result = checks.resultOfUpdate(instance);
    Optional<String> problem = result.problem(instance);
    if (result instanceof CompatibilityResult.Incomplete) {
      return problem.map(text -> text + " Run instance:test " + instance + " on this server.");
    }
    return problem
        .filter(text -> updateOf(backend).isEmpty())
        .map(text -> text + " Replace " + backend.title() + " before this server restarts.");
  }

  /** Returns the instances of the installed versions that have failed. Any thread may call this. */
  public Set<String> failingInstances() {
    return store.states().stream()
        .filter(state -> state.probation().flatMap(ProbationState::failure).isPresent())
        .flatMap(state -> bundles.find(state.bundle()).stream())
        .filter(backend -> updateOf(backend).isPresent())
        .flatMap(backend -> engine.instances(backend.bundle().getBundleId()).stream())
        .map(InstanceControl.Instance::name)
        .collect(Collectors.toSet());
  }

  /** Observes every version on probation. */
  public void observe() {
    for (PluginState state : store.states()) {
      if (state.probation().filter(update -> update.failure().isEmpty()).isPresent()) {
        bundles
            .find(state.bundle())
            .ifPresent(backend -> updateOf(backend).ifPresent(update -> observe(backend, update)));
      }
    }
  }

  private void observe(BackendBundle backend, ProbationState update) {
    String bundle = backend.bundle().getSymbolicName();
    List<String> instances = instances(backend.bundle());
    VersionWatch watch = watches.get(bundle);
    if (watch == null && !backend.isActive()) {
      // A plugin starts once its instances are configured, and the watch needs their names.
      return;
    } else if (watch == null) {
      // The server has restarted, and no longer knows which instances served before, or how well.
      begin(
          bundle,
          update,
          instances.stream().collect(Collectors.toMap(name -> name, name -> CallCounts.NONE)));
      return;
    }
    act(backend, update, watch.observe(instances, engine.timeLimits().canary()));
  }

  /** Fails a version that is on probation, if a test finds a fault. */
  public void failIf(BackendBundle backend, Supplier<Optional<String>> fault) {
    updateOf(backend)
        .filter(update -> update.failure().isEmpty())
        .ifPresent(update ->
            fault
                .get()
                .ifPresent(reason ->
                    act(backend, update, new PluginStanding.Failed(reason, update.reversible()))));
  }

  private void act(BackendBundle backend, ProbationState update, PluginStanding standing) {
    String bundle = backend.bundle().getSymbolicName();
    try {
      if (standing instanceof PluginStanding.Failed failed) {
        LOG.warn("{} has failed its probation: {}", backend.title(), failed.reason());
        conclude(bundle, Optional.of(update.failed(failed.reason())));
        audit(bundle, update, AuditEvent.Result.FAILED, failed.reason());
      } else if (standing instanceof PluginStanding.OnProbation watched
          && watched.served().compareTo(timeToServe(watched)) >= 0) {
        conclude(bundle, Optional.empty());
        audit(
            bundle, update, AuditEvent.Result.DONE, watched.slowdown().orElse(watched.evidence()));
      }
    } catch (IOException e) {
      LOG.warn("Cannot save how the probation of {} has ended: {}", bundle, e.getMessage());
    }
  }

  private Duration timeToServe(PluginStanding.OnProbation watched) {
    return engine
        .timeLimits()
        .probation()
        .plus(watched.slowdown().isPresent() ? SLOWDOWN_EXTENSION : Duration.ZERO);
  }

  private void conclude(String bundle, Optional<ProbationState> result) throws IOException {
    store.save(store.stateOf(bundle).withProbation(result));
    end(bundle);
  }

  /** Disregards the probation of a version that was replaced while the server was stopped. */
  private Optional<ProbationState> updateOf(BackendBundle backend) {
    return store
        .stateOf(backend.bundle().getSymbolicName())
        .probation()
        .filter(update -> update.version().equals(backend.bundle().getVersion().toString()));
  }

  /** An instance may be configured without being registered, and the reverse. */
  private List<String> instances(Bundle bundle) {
    Stream<String> configured = bundles.instanceNames(bundle).stream();
    Stream<String> registered =
        engine.instances(bundle.getBundleId()).stream().map(InstanceControl.Instance::name);
    return Stream.concat(configured, registered).distinct().toList();
  }

  private static void audit(
      String bundle, ProbationState update, AuditEvent.Result result, String detail) {
    new AuditEvent(Actor.SERVER, "probation", bundle + " " + update.version(), result)
        .with("detail", detail)
        .record();
  }
}
