package io.stillpoint.engine.rollouts;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Declaration;
import io.stillpoint.engine.admin.DeploymentTarget;
import io.stillpoint.engine.admin.DeploymentTarget.Occasion;
import io.stillpoint.engine.admin.DeploymentTarget.Terms;
import io.stillpoint.engine.deployment.ServerRegistry;
import io.stillpoint.engine.deployment.signed.DeploymentRecord;
import io.stillpoint.engine.deployment.signed.DeploymentStore;
import io.stillpoint.engine.deployment.signed.Rollout;
import io.stillpoint.engine.time.Countdown;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.protocol.error.Throwables;
import io.stillpoint.server.audit.Actor;
import io.stillpoint.server.audit.AuditEvent;
import io.stillpoint.support.concurrent.Backoff;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes this server run what its copy of the record declares for it. The {@link Participant}
 * decides when a rollout changes that.
 *
 * <p>It applies each declaration once. If an operator then changes the server's own files, that is
 * reported as a conflict and not undone. Methods block, and fail as {@link DeploymentStore} does.
 * Thread-safe.
 */
final class Reconciler {
  private static final Logger LOG = LoggerFactory.getLogger(Reconciler.class);

  /** Each attempt at a bad plugin suspends requests. */
  private static final Backoff RETRIES = new Backoff(Duration.ofSeconds(5), Duration.ofMinutes(5));

  /** The order of application, in which nothing is missing while something else refers to it. */
  private enum Precedence {
    PLUGIN,
    INSTANCE,
    SETTINGS,
    REMOVED_INSTANCE,
    REMOVED_PLUGIN
  }

  /** A declaration with which this server could not catch up. */
  record Failure(Declaration declaration, String reason, int retries, Countdown nextAttempt) {}

  private final DeploymentStore store;
  private final JarRepository jars;
  private final Supplier<DeploymentTarget> target;
  private final EngineClock clock;
  private final String self;
  private final Map<String, Failure> failures = new ConcurrentSkipListMap<>();

  Reconciler(
      EngineClock clock,
      ServerRegistry servers,
      DeploymentStore store,
      JarRepository jars,
      Supplier<DeploymentTarget> target) {
    this.clock = clock;
    this.store = store;
    this.jars = jars;
    this.target = target;
    self = servers.id();
  }

  /** Does not block. */
  List<Failure> failures() {
    return List.copyOf(failures.values());
  }

  /** Returns what this server should run. Does not block. */
  Collection<Declaration> declared() {
    return store.known().content().declaredFor(self).values();
  }

  /**
   * Applies whatever is due.
   *
   * @param starting whether the server is not ready yet, so that it has no tables in memory to lose
   */
  synchronized void reconcile(boolean starting) {
    DeploymentRecord record = store.known().content();
    Map<String, Declaration> wanted = wanted(record);
    wanted.keySet().removeIf(key -> record.open(key).stream().anyMatch(this::holds));
    failures.values().removeIf(failure -> !wanted.containsValue(failure.declaration()));
    for (Declaration declaration :
        wanted.values().stream()
            .sorted(Comparator.comparing(Reconciler::precedence).thenComparing(Declaration::key))
            .toList()) {
      if (!target.get().hasApplied(declaration)) {
        catchUp(declaration, starting);
      }
    }
  }

  /**
   * Returns whether an open rollout keeps this server from catching up. A plugin then changes only
   * in a turn, so a halted version is neither installed again nor rolled back. Instances and
   * settings are lost in a restart, and must be applied again.
   */
  private boolean holds(Rollout rollout) {
    return rollout.change().isConfiguration() ? rollout.isTurnOf(self) : rollout.holds(self);
  }

  /** Returns what this server reverts to in its turn; empty if it must keep what it runs. */
  Optional<Declaration> earlierThan(Rollout reverting) {
    DeploymentRecord record = store.known().content();
    String key = reverting.change().key();
    return record.open(key).stream().filter(Rollout::isHalted).anyMatch(this::holds)
        ? Optional.empty()
        : Optional.ofNullable(wanted(record).get(key));
  }

  private Map<String, Declaration> wanted(DeploymentRecord record) {
    Map<String, Declaration> wanted = new HashMap<>();
    // What the record does not mention goes, as after a first rollout that was reverted.
    target.get().configured().forEach(held -> wanted.put(held.key(), held.removal()));
    wanted.putAll(record.declaredFor(self));
    return wanted;
  }

  private static Precedence precedence(Declaration declaration) {
    if (declaration instanceof Declaration.Plugin) {
      return declaration.isAbsent() ? Precedence.REMOVED_PLUGIN : Precedence.PLUGIN;
    } else if (declaration instanceof Declaration.Instance) {
      return declaration.isAbsent() ? Precedence.REMOVED_INSTANCE : Precedence.INSTANCE;
    }
    return Precedence.SETTINGS;
  }

  private void catchUp(Declaration declaration, boolean starting) {
    Failure last = failures.get(declaration.key());
    if (last != null && !last.nextAttempt().hasPassed()) {
      return;
    }
    try {
      apply(declaration, new Terms(Occasion.CATCH_UP, starting));
      failures.remove(declaration.key());
    } catch (RuntimeException e) {
      LOG.warn("Cannot apply {}: {}", declaration.title(), e.getMessage());
      int retries = last == null ? 0 : last.retries() + 1;
      failures.put(
          declaration.key(),
          new Failure(
              declaration, Throwables.message(e), retries, clock.after(RETRIES.delay(retries))));
    }
  }

  synchronized void apply(Declaration declaration, Terms terms) {
    try {
      JarRepository.digestOf(declaration).ifPresent(jars::fetch);
      target.get().apply(declaration, terms);
    } catch (AdminException e) {
      audit(declaration, AuditEvent.Result.FAILED, Throwables.message(e));
      throw e;
    }
    audit(declaration, AuditEvent.Result.DONE, JarRepository.digestOf(declaration).orElse(""));
  }

  /** Stores the local copies of the jars again. */
  synchronized void publishJars() {
    JarRepository.digests(store.known().content().needed()).forEach(jars::publish);
  }

  private static void audit(Declaration declaration, AuditEvent.Result result, String detail) {
    new AuditEvent(Actor.SERVER, "deployment", declaration.title(), result)
        .with("detail", detail)
        .record();
  }
}
