package io.stillpoint.engine.rollouts;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Declaration;
import io.stillpoint.engine.admin.Deployment;
import io.stillpoint.engine.admin.DeploymentTarget;
import io.stillpoint.engine.admin.DeploymentTarget.Occasion;
import io.stillpoint.engine.admin.DeploymentTarget.Terms;
import io.stillpoint.engine.admin.PluginStanding;
import io.stillpoint.engine.deployment.Metadata;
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
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes this server run what its copy of the record declares for it, and takes its turns in
 * rollouts.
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

  private final Metadata metadata;
  private final DeploymentStore store;
  private final JarRepository jars;
  private final Supplier<DeploymentTarget> target;
  private final EngineClock clock;
  private final String self;
  private final Map<String, Failure> failures = new ConcurrentSkipListMap<>();

  /** The result of this server's last turn since it started. Guarded by this. */
  private @Nullable Receipt lastTurn;

  Reconciler(
      EngineClock clock,
      Metadata metadata,
      ServerRegistry servers,
      DeploymentStore store,
      JarRepository jars,
      Supplier<DeploymentTarget> target) {
    this.clock = clock;
    this.metadata = metadata;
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
   * Starts a rollout with this server's turn, and returns the receipt. See {@link
   * Deployment#rollOut}.
   */
  synchronized Receipt begin(Map<String, Declaration> basis, Declaration change, Terms terms) {
    Declaration replaced =
        Objects.requireNonNullElseGet(basis.get(change.key()), () -> target.get().capture(change));
    String id = "rollout-" + UUID.randomUUID().toString().substring(0, 8);
    Rollout rollout =
        new Rollout(
            id,
            change,
            replaced,
            terms,
            clock.instant(),
            Rollout.State.APPLYING,
            List.of(self),
            Optional.empty());
    DeploymentRecord started =
        store.update(
            record -> {
              if (record.active().isPresent() || !record.declared().equals(basis)) {
                throw new AdminException(
                    "Another change has begun meanwhile; see job:list. Nothing was changed.");
              }
              return record.with(rollout);
            });
    return takeTurn(started, rollout);
  }

  /**
   * Applies whatever is due.
   *
   * @param starting whether the server is not ready yet, so that it has no tables in memory to lose
   */
  synchronized void reconcile(boolean starting) {
    DeploymentRecord record = store.known().content();
    Optional<Rollout> turn =
        record.active().filter(rollout -> rollout.currentServer().equals(self));
    Map<String, Declaration> wanted = wanted(record);
    turn.ifPresent(rollout -> wanted.remove(rollout.change().key()));
    failures.values().removeIf(failure -> !wanted.containsValue(failure.declaration()));
    for (Declaration declaration :
        wanted.values().stream()
            .sorted(Comparator.comparing(Reconciler::precedence).thenComparing(Declaration::key))
            .toList()) {
      if (!target.get().hasApplied(declaration)) {
        catchUp(declaration, starting);
      }
    }
    turn.ifPresent(rollout -> takeTurn(record, rollout));
    for (Declaration applied : record.declaredFor(self).values()) {
      if (target.get().standing(applied) instanceof PluginStanding.Failed failed
          && failed.reversible()) {
        rollBackEverywhere(applied, failed.reason());
      }
    }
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

  private Receipt takeTurn(DeploymentRecord record, Rollout rollout) {
    Receipt receipt = lastTurn;
    if (receipt == null || !receipt.isFor(rollout)) {
      boolean interrupted =
          receipt == null
              && Receipt.find(metadata, rollout)
                  .filter(stored -> stored.outcome() != Receipt.Outcome.SUCCEEDED)
                  .isPresent();
      // The change itself may have crashed the server, and would then crash the others.
      receipt =
          interrupted && rollout.isRevertible()
              ? Receipt.failed(rollout, "It restarted during its turn.")
              : attempt(record, rollout);
      lastTurn = receipt;
    }
    receipt.store(metadata, self);
    return receipt;
  }

  private Receipt attempt(DeploymentRecord record, Rollout rollout) {
    try {
      if (rollout.state() == Rollout.State.APPLYING) {
        if (rollout.servers().size() == 1) {
          JarRepository.digests(List.of(rollout.change(), rollout.replaced()))
              .forEach(jars::publish);
        }
        Receipt.of(rollout, Receipt.Outcome.STARTED).store(metadata, self);
        apply(rollout.change(), rollout.terms());
      } else {
        Terms terms = new Terms(Occasion.CATCH_UP, rollout.terms().discard());
        Optional.ofNullable(wanted(record).get(rollout.change().key()))
            .ifPresent(earlier -> apply(earlier, terms));
      }
      return Receipt.of(rollout, Receipt.Outcome.SUCCEEDED);
    } catch (RuntimeException e) {
      return Receipt.failed(rollout, Throwables.message(e));
    }
  }

  private void apply(Declaration declaration, Terms terms) {
    try {
      JarRepository.digestOf(declaration).ifPresent(jars::fetch);
      target.get().apply(declaration, terms);
    } catch (AdminException e) {
      audit(declaration, AuditEvent.Result.FAILED, Throwables.message(e));
      throw e;
    }
    audit(declaration, AuditEvent.Result.DONE, JarRepository.digestOf(declaration).orElse(""));
  }

  /** Takes a plugin off the other servers after this one has rolled it back. */
  private void rollBackEverywhere(Declaration plugin, String reason) {
    DeploymentRecord record =
        store.update(
            current ->
                current.reverting(
                    rollout -> rollout.change().equals(plugin), "Server " + self + ": " + reason));
    Declaration previous = record.previous().get(plugin.key());
    if (record.active().isEmpty()
        && record.declared().containsValue(plugin)
        && previous != null
        && !previous.isAbsent()) {
      begin(record.declared(), previous, new Terms(Occasion.WITHDRAWAL, false));
    }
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
