package io.stillpoint.engine.rollouts;

import static io.stillpoint.engine.codec.FieldType.TEXT;
import static io.stillpoint.engine.codec.FieldType.enumOf;
import static io.stillpoint.engine.codec.FieldType.listOf;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.DeploymentTarget;
import io.stillpoint.engine.admin.Problem;
import io.stillpoint.engine.codec.RecordCodec;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.deployment.ServerRegistry;
import io.stillpoint.engine.deployment.ServerRegistry.Peer;
import io.stillpoint.engine.deployment.signed.DeploymentStore;
import io.stillpoint.engine.deployment.signed.Rollout;
import io.stillpoint.engine.job.JobDeclinedException;
import io.stillpoint.engine.job.JobHandler;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.engine.time.Countdown;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.protocol.error.Throwables;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Passes a rollout from server to server, as their {@link Receipt}s arrive. */
final class RolloutHandler implements JobHandler {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /** Ends the turn of a server that runs but does not act, as one without the master key does. */
  private static final Duration MAX_TURN = Duration.ofMinutes(3);

  /**
   * A server cannot report while its turn restarts its home instance, so it may be silent longer.
   */
  private static final Duration MAX_SILENCE_IN_TURN = Duration.ofMinutes(1);

  private final EngineClock clock;
  private final Metadata metadata;
  private final ServerRegistry servers;
  private final DeploymentStore store;
  private final JarRepository jars;
  private final String id;

  /** The rollout as the last step saw it, and when its current server runs out of time. */
  private record Turn(Rollout rollout, Countdown limit) {}

  private @Nullable Turn turn;
  private Work work = new Work(0, 0);

  RolloutHandler(
      EngineClock clock,
      Metadata metadata,
      ServerRegistry servers,
      DeploymentStore store,
      JarRepository jars,
      String id) {
    this.clock = clock;
    this.metadata = metadata;
    this.servers = servers;
    this.store = store;
    this.jars = jars;
    this.id = id;
  }

  @Override
  public Work work() {
    return work;
  }

  @Override
  public Problem problem() {
    return turn == null
        ? Problem.NONE
        : Problem.forOperator(
            Problem.Code.WAITING,
            "It is the turn of server " + turn.rollout().currentServer() + ".");
  }

  @Override
  public Step step() {
    try {
      Rollout rollout = store.read().content().rollout(id).filter(Rollout::isActive).orElse(null);
      if (rollout == null) {
        return new Step.Done(Bytes.EMPTY);
      }
      if (turn == null || !turn.rollout().equals(rollout)) {
        turn = new Turn(rollout, clock.after(MAX_TURN));
      }
      Rollout next = next(turn);
      if (!next.isActive()) {
        // No other rollout can be publishing a jar yet.
        jars.retainInStore(() -> store.read().content().needed());
        deleteReceiptsOfFormerServers(rollout);
      }
      if (!next.equals(rollout)) {
        store.update(
            record -> record.active().equals(Optional.of(rollout)) ? record.with(next) : record);
      }
      return new Step.Blocked(
          Position.CODEC.encode(new Position(next.state(), next.servers())), POLL_INTERVAL);
    } catch (AdminException e) {
      throw new JobDeclinedException(Throwables.message(e));
    }
  }

  /** Returns the rollout after the current turn, or unchanged while that lasts. */
  private Rollout next(Turn current) {
    Rollout rollout = current.rollout();
    SortedSet<String> running = new TreeSet<>(Set.of(servers.id()));
    // By their reports: a server that restarts its home instance has no connection to the store.
    List<Peer> others = servers.others(TableData.defaultDeadline());
    others.stream().filter(Peer::live).forEach(server -> running.add(server.report().id()));
    List<String> remaining =
        running.stream().filter(server -> !rollout.servers().contains(server)).toList();
    work = new Work(rollout.servers().size() - 1, rollout.servers().size() + remaining.size());

    Receipt receipt = Receipt.find(metadata, rollout).orElse(null);
    if (receipt != null && receipt.outcome() == Receipt.Outcome.SUCCEEDED) {
      return passOn(rollout, remaining);
    }
    // An automatic rollback returns to a version that has worked, and whose jar is published.
    boolean untried =
        rollout.servers().size() == 1
            && rollout.terms().occasion() != DeploymentTarget.Occasion.WITHDRAWAL;
    if (receipt != null && receipt.outcome() == Receipt.Outcome.FAILED) {
      // What has not worked anywhere is not taken further, even if it only rolls forward.
      return untried
          ? fail(rollout, receipt.describeFailure())
          : failOrPassOn(rollout, remaining, receipt.describeFailure());
    }
    boolean stopped =
        !running.contains(rollout.currentServer())
            && (receipt == null || !mayBeAtWork(rollout.currentServer(), others));
    if (!stopped && !current.limit().hasPassed()) {
      return rollout;
    }
    String reason =
        stopped
            ? "It has stopped."
            : "It did not finish in " + MAX_TURN.toMinutes() + " minutes; see health:check.";
    if (receipt == null && untried) {
      // It may not have published the jar.
      return fail(rollout, reason);
    }
    // A server that had stopped before its turn catches up when it returns.
    return receipt == null && stopped
        ? passOn(rollout, remaining)
        : failOrPassOn(rollout, remaining, reason);
  }

  private static boolean mayBeAtWork(String server, List<Peer> others) {
    return others.stream()
        .filter(peer -> peer.report().id().equals(server))
        .anyMatch(peer -> peer.silence().compareTo(MAX_SILENCE_IN_TURN) < 0);
  }

  /** Keeps the receipt of the last turn, which this step needs if it is repeated. */
  private void deleteReceiptsOfFormerServers(Rollout rollout) {
    Set<String> kept = new TreeSet<>(List.of(servers.id(), rollout.currentServer()));
    servers.others(TableData.defaultDeadline()).forEach(peer -> kept.add(peer.report().id()));
    Receipt.retain(metadata, kept);
  }

  private static Rollout failOrPassOn(Rollout rollout, List<String> remaining, String reason) {
    return rollout.isForwardOnly()
        ? passOn(
            rollout.withProblem("Server " + rollout.currentServer() + ": " + reason), remaining)
        : fail(rollout, reason);
  }

  private static Rollout passOn(Rollout rollout, List<String> remaining) {
    if (rollout.state() == Rollout.State.REVERTING) {
      return rollout.passBack(Optional.empty());
    }
    return remaining.isEmpty() ? rollout.complete() : rollout.passTo(remaining.get(0));
  }

  private static Rollout fail(Rollout rollout, String reason) {
    String server = "Server " + rollout.currentServer();
    return rollout.state() == Rollout.State.APPLYING
        ? rollout.revert(server + ": " + reason + " The servers were told to revert.")
        : rollout.passBack(Optional.of(server + " has not reverted: " + reason));
  }

  /** Shows the runner that the job advances. The job resumes from the deployment record. */
  private record Position(Rollout.State state, List<String> servers) {
    static final RecordCodec<Position> CODEC =
        RecordCodec.json(
            "rollout position",
            fields ->
                new Position(
                    fields.required("state", enumOf(Rollout.State.class), Position::state),
                    fields.required("servers", listOf(TEXT), Position::servers)));
  }
}
