package io.stillpoint.engine.rollouts;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.RolloutSettings;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.deployment.ServerRegistry;
import io.stillpoint.engine.deployment.ServerRegistry.Peer;
import io.stillpoint.engine.deployment.signed.DeploymentStore;
import io.stillpoint.engine.deployment.signed.Receipt;
import io.stillpoint.engine.deployment.signed.Rollout;
import io.stillpoint.engine.job.JobDeclinedException;
import io.stillpoint.engine.job.JobHandler;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.engine.time.Countdown;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.protocol.error.Throwables;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Watches a rollout while the servers take their turns. It ends a turn that gets no answer, and
 * completes the rollout when no running server is left.
 */
final class RolloutHandler implements JobHandler {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration SLOW_POLL_INTERVAL = Duration.ofSeconds(2);

  private final EngineClock clock;
  private final SettingsSource settings;
  private final ServerRegistry servers;
  private final DeploymentStore store;
  private final String id;

  /** The rollout as the last step saw it, and by when it should have changed. */
  private record Watch(Rollout rollout, Countdown limit) {}

  private @Nullable Watch watch;
  private Work work = new Work(0, 0);

  RolloutHandler(
      EngineClock clock,
      SettingsSource settings,
      ServerRegistry servers,
      DeploymentStore store,
      String id) {
    this.clock = clock;
    this.settings = settings;
    this.servers = servers;
    this.store = store;
    this.id = id;
  }

  @Override
  public Work work() {
    return work;
  }

  @Override
  public Step step() {
    try {
      Rollout rollout = store.read().content().rollout(id).orElse(null);
      if (rollout == null || rollout.state().stage().isFinished()) {
        return new Step.Done(Bytes.EMPTY);
      } else if (rollout.isHalted()) {
        return new Step.Queued(SLOW_POLL_INTERVAL);
      }
      Rollout next = examine(rollout);
      if (!next.equals(rollout)) {
        store.update(
            record -> record.with(id, current -> current.equals(rollout) ? next : current));
      }
      Receipt receipt = next.receipt();
      // The checkpoint only shows the runner that the job advances. A canary on time is no stall.
      return receipt.status() == Receipt.Status.CANARY && receipt.obstacle().isEmpty()
          ? new Step.Queued(SLOW_POLL_INTERVAL)
          : new Step.Blocked(Bytes.utf8(next.state() + " " + next.servers()), POLL_INTERVAL);
    } catch (AdminException e) {
      throw new JobDeclinedException(Throwables.message(e));
    }
  }

  private Rollout examine(Rollout rollout) {
    RolloutSettings limits = settings.current().rollouts();
    // By their reports: a server that restarts its home instance has no connection to the store.
    List<Peer> others = servers.others(TableData.defaultDeadline());
    List<String> remaining =
        selfAnd(others, Peer::live).filter(server -> !rollout.servers().contains(server)).toList();
    boolean silent =
        selfAnd(others, peer -> peer.silence().compareTo(limits.silence()) < 0)
            .noneMatch(rollout.currentServer()::equals);
    // The time for a restart counts from when the server has gone.
    boolean beforeRestart =
        rollout.receipt().status() == Receipt.Status.AWAITING_RESTART && !silent;
    if (watch == null || !watch.rollout().equals(rollout) || beforeRestart) {
      watch = new Watch(rollout, clock.after(limits.turn()));
    }
    work = new Work(rollout.servers().size() - 1, rollout.servers().size() + remaining.size());
    return new Observation(remaining, silent, watch.limit().hasPassed()).applyTo(rollout);
  }

  private Stream<String> selfAnd(List<Peer> others, Predicate<Peer> test) {
    return Stream.concat(
        Stream.of(servers.id()), others.stream().filter(test).map(peer -> peer.report().id()));
  }

  /**
   * What the job sees of the servers.
   *
   * @param remaining the live servers that have not had a turn
   * @param silent whether the server that has the turn has left, or has stopped reporting
   * @param late whether the time for a turn has passed
   */
  record Observation(List<String> remaining, boolean silent, boolean late) {
    /** Returns what becomes of an active rollout. */
    Rollout applyTo(Rollout rollout) {
      String server = rollout.currentServer();
      Rollout unlessSilent =
          silent
              ? rollout.fail(server, "It has stopped, or cannot reach the metadata store.")
              : rollout;
      return switch (rollout.receipt().status()) {
        case PENDING ->
            late
                ? rollout.fail(
                    server, "It did not finish within rollout.turnMillis; see health:check.")
                : unlessSilent;
        // An outage of its database holds a canary up, and says nothing against the version.
        case CANARY -> unlessSilent;
        case AWAITING_RESTART ->
            late ? rollout.fail(server, "It has not returned from its restart.") : rollout;
        case POSITIVE -> {
          if (remaining.isEmpty()) {
            yield rollout.complete();
          }
          yield late
              ? rollout.fail(
                  remaining.get(0),
                  "It did not take its turn within rollout.turnMillis; see health:check.")
              : rollout;
        }
      };
    }
  }
}
