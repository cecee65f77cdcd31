package io.stillpoint.engine.rollouts;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Declaration;
import io.stillpoint.engine.admin.Deployment;
import io.stillpoint.engine.admin.DeploymentTarget;
import io.stillpoint.engine.admin.DeploymentTarget.Occasion;
import io.stillpoint.engine.admin.DeploymentTarget.Terms;
import io.stillpoint.engine.admin.PluginStanding;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.deployment.ServerRegistry;
import io.stillpoint.engine.deployment.signed.DeploymentRecord;
import io.stillpoint.engine.deployment.signed.DeploymentStore;
import io.stillpoint.engine.deployment.signed.Receipt;
import io.stillpoint.engine.deployment.signed.Rollout;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.Throwables;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * This server's part in rollouts: it begins them, takes its turns, and reports the versions that
 * fail here. No method waits for the canary time; each pass looks again. Methods block, and fail as
 * {@link DeploymentStore} does. Thread-safe.
 */
final class Participant {
  /** By how much a healthy canary may lag behind the clock. */
  private static final Duration CANARY_LAG = Duration.ofSeconds(10);

  private final EngineClock clock;
  private final SettingsSource settings;
  private final ServerRegistry servers;
  private final DeploymentStore store;
  private final JarRepository jars;
  private final Reconciler reconciler;
  private final Supplier<DeploymentTarget> target;
  private final String self;

  private record Attempt(String rollout, Rollout.State state, Turn turn) {
    boolean isFor(Rollout other) {
      return rollout.equals(other.id()) && state == other.state();
    }
  }

  /** The ID of the last rollout in which this process has claimed a turn. Guarded by this. */
  private @Nullable String claimed;

  /** Kept so that a turn is attempted once, however often its receipt fails. Guarded by this. */
  private @Nullable Attempt last;

  Participant(
      EngineClock clock,
      SettingsSource settings,
      ServerRegistry servers,
      DeploymentStore store,
      JarRepository jars,
      Reconciler reconciler,
      Supplier<DeploymentTarget> target) {
    this.clock = clock;
    this.settings = settings;
    this.servers = servers;
    this.store = store;
    this.jars = jars;
    this.reconciler = reconciler;
    this.target = target;
    self = servers.id();
  }

  /**
   * Starts a rollout with this server's turn, and returns its ID. See {@link Deployment#rollOut}.
   *
   * @param enqueue adds the rollout's job, even if the turn has failed
   */
  synchronized String begin(
      Map<String, Declaration> basis, Declaration change, Terms terms, Consumer<String> enqueue) {
    Declaration replaced =
        Optional.ofNullable(basis.get(change.key())).orElseGet(() -> target.get().capture(change));
    Rollout proposed =
        Rollout.begin(newId(), change, replaced, terms, clock.instant(), List.of(self));
    Rollout rollout =
        store
            .update(record -> {
              DeploymentRecord started = RolloutStart.add(record, basis, proposed);
              claimed = proposed.id();
              return started;
            })
            .active()
            .orElseThrow();
    Optional<String> failure = describeFailure(rollout, attemptOnce(rollout));
    try {
      takeTurn(rollout);
      enqueue.accept(rollout.id());
    } catch (StorageException | ServiceException e) {
      // The change may have broken the home instance. That is what the operator needs to read.
      if (failure.isEmpty()) {
        throw e;
      }
    }
    if (failure.isPresent()) {
      throw new AdminException(failure.get());
    }
    return rollout.id();
  }

  private Optional<String> describeFailure(Rollout rollout, Turn turn) {
    if (turn instanceof Turn.Rejected rejected) {
      return Optional.of(rejected.reason());
    } else if (turn instanceof Turn.Failed failed) {
      Rollout ended = rollout.fail(self, failed.reason());
      return Optional.of(
          failed.reason() + (ended.isHalted() ? " " + RolloutJobs.describeHalt(ended) : ""));
    }
    return standingIn(rollout) instanceof PluginStanding.AwaitingRestart stuck
        ? Optional.of(
            stuck.reason()
                + " The rollout goes on after the restart; see job:wait "
                + rollout.id()
                + ". If it has halted or failed by then, repeat this command.")
        : Optional.empty();
  }

  /**
   * Does whatever is due.
   *
   * @param starting whether the server is not ready yet. Its instances may not be open, so it
   *     cannot judge a change.
   */
  synchronized void follow(boolean starting) {
    reconciler.reconcile(starting);
    if (!starting) {
      active().filter(rollout -> !rollout.claim(self).equals(rollout)).ifPresent(this::claim);
    }
    active()
        .filter(rollout -> rollout.isTurnOf(self))
        .filter(rollout -> !starting || rollout.state() == Rollout.State.REVERTING)
        .ifPresent(this::takeTurn);
    for (Declaration applied : reconciler.declared()) {
      if (!starting && target.get().standing(applied) instanceof PluginStanding.Failed failed) {
        reportFailure(applied, failed);
      }
    }
    for (Rollout halted : store.known().content().rollouts()) {
      if (halted.awaitsDecision()
          && target.get().standing(halted.change()) instanceof PluginStanding.Failed failed) {
        change(halted, current -> current.refute(self, failed.reason()));
      }
    }
  }

  private Optional<Rollout> active() {
    return store.known().content().active();
  }

  private void claim(Rollout rollout) {
    claimed = rollout.id();
    last = null;
    change(rollout, current -> current.claim(self));
  }

  private void takeTurn(Rollout rollout) {
    Turn turn = attemptOnce(rollout);
    PluginStanding standing = standingIn(rollout);
    change(rollout, current -> turn.answer(current, self, standing));
  }

  /** Makes a transition, unless the rollout has left the state in which this server saw it. */
  private void change(Rollout seen, UnaryOperator<Rollout> transition) {
    if (!transition.apply(seen).equals(seen)) {
      store.update(record ->
          record.with(
              seen.id(),
              current -> current.state() == seen.state() ? transition.apply(current) : current));
    }
  }

  private Turn attemptOnce(Rollout rollout) {
    Attempt attempt = last;
    if (attempt == null || !attempt.isFor(rollout)) {
      attempt = new Attempt(rollout.id(), rollout.state(), attempt(rollout));
      last = attempt;
    }
    return attempt.turn();
  }

  private Turn attempt(Rollout rollout) {
    Duration canaryTime = canaryTime(rollout);
    try {
      if (rollout.state() == Rollout.State.REVERTING) {
        Terms terms = new Terms(Occasion.CATCH_UP, rollout.terms().discard());
        reconciler.earlierThan(rollout).ifPresent(earlier -> reconciler.apply(earlier, terms));
      } else if (rollout.id().equals(claimed)) {
        if (rollout.servers().size() == 1) {
          publishJars(rollout);
        }
        reconciler.apply(rollout.change(), rollout.terms());
      } else if (!survivesRestart(rollout)) {
        return new Turn.Failed("It restarted during its turn.");
      }
    } catch (RuntimeException e) {
      String reason = Throwables.message(e);
      return mayHave(rollout.change()) ? new Turn.Failed(reason) : new Turn.Rejected(reason);
    }
    return standingIn(rollout) instanceof PluginStanding.NotRun
        ? new Turn.Stored()
        : new Turn.Applied(canaryTime, clock.after(canaryTime.plus(CANARY_LAG)));
  }

  private void publishJars(Rollout rollout) {
    jars.retainInStore(() -> store.read().content().needed());
    JarRepository.digests(List.of(rollout.change(), rollout.replaced())).forEach(jars::publish);
  }

  /**
   * Returns whether a turn that began before this server's start may go on. As a rule it may not:
   * the change may have crashed the server, and would then crash the others. The exception is a
   * version that was saved for this start. If the home's own bundle could not stop, no receipt says
   * so.
   */
  private boolean survivesRestart(Rollout rollout) {
    Receipt.Status status = rollout.receipt().status();
    return (status == Receipt.Status.AWAITING_RESTART
            || (status == Receipt.Status.PENDING && !rollout.terms().schemaUpgrade()))
        && target.get().hasApplied(rollout.change())
        && !(standingIn(rollout) instanceof PluginStanding.NotRun);
  }

  private boolean mayHave(Declaration change) {
    try {
      return target.get().capture(change).equals(change);
    } catch (AdminException e) {
      return true;
    }
  }

  /**
   * A lone server protects nobody by waiting. A silent peer counts, because it may be restarting.
   */
  private Duration canaryTime(Rollout rollout) {
    boolean isCanary = rollout.state() == Rollout.State.APPLYING && rollout.needsCanary();
    return isCanary && !servers.others(TableData.defaultDeadline()).isEmpty()
        ? settings.current().rollouts().canary()
        : Duration.ZERO;
  }

  /** Returns how the version stands that this server's turn has asked for. */
  private PluginStanding standingIn(Rollout rollout) {
    return rollout.state() == Rollout.State.APPLYING
        ? target.get().standing(rollout.change())
        : reconciler
            .earlierThan(rollout)
            .map(target.get()::standing)
            .orElseGet(PluginStanding.Settled::new);
  }

  /** Tells the others of a version that has failed here after this server's positive receipt. */
  private void reportFailure(Declaration plugin, PluginStanding.Failed failed) {
    DeploymentRecord known = store.known().content();
    Optional<Rollout> spreading =
        known
            .active()
            .filter(rollout ->
                rollout.state() == Rollout.State.APPLYING
                    && rollout.appliesTo(self)
                    && rollout.change().equals(plugin));
    if (spreading.isPresent()) {
      change(spreading.get(), current -> Turn.of(failed).answer(current, self, failed));
    } else if (mayWithdraw(known, plugin)) {
      withdraw(known, plugin, failed);
    }
  }

  /** Reverts or halts a version whose rollout has completed, unless it has replaced none. */
  private void withdraw(DeploymentRecord known, Declaration plugin, PluginStanding.Failed failed) {
    Declaration previous = known.previous().get(plugin.key());
    if (previous != null && !previous.isAbsent()) {
      List<String> affected = new ArrayList<>();
      servers.running(TableData.defaultDeadline()).forEach(report -> affected.add(report.id()));
      affected.add(self);
      // This server may have had the higher schema before the others, from a superseded rollout.
      boolean raisedSchema =
          !failed.reversible()
              || known.rollouts().stream()
                  .anyMatch(each -> each.change().equals(plugin) && each.terms().schemaUpgrade());
      Terms terms = new Terms(Occasion.WITHDRAWAL, false, raisedSchema);
      Rollout withdrawal =
          Rollout.begin(newId(), plugin, previous, terms, clock.instant(), affected)
              .fail(self, failed.reason());
      store.update(record -> mayWithdraw(record, plugin) ? record.withdrawing(withdrawal) : record);
    }
  }

  private static boolean mayWithdraw(DeploymentRecord record, Declaration plugin) {
    return record.active().isEmpty()
        && record.open(plugin.key()).isEmpty()
        && record.declared().containsValue(plugin);
  }

  private static String newId() {
    return "rollout-" + UUID.randomUUID().toString().substring(0, 8);
  }
}
