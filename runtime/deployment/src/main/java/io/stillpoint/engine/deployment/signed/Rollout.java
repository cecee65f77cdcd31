package io.stillpoint.engine.deployment.signed;

import io.stillpoint.engine.admin.Declaration;
import io.stillpoint.engine.admin.DeploymentTarget.Occasion;
import io.stillpoint.engine.admin.DeploymentTarget.Terms;
import io.stillpoint.engine.admin.JobState;
import io.stillpoint.engine.admin.Problem;
import io.stillpoint.server.audit.AuditEvent;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One change on its way through the servers, and its state machine. Each transition is a pure
 * function, which returns the rollout unchanged if the event is not allowed in its state.
 *
 * <p>Only {@link #claim} and {@link #complete} take a change to more servers. Both need a positive
 * receipt, which only the server that has the turn can give.
 *
 * @param id also that of its job
 * @param replaced what was declared before, or else what the first server ran
 * @param servers those that may have the change, in order. The last one has its turn: to apply the
 *     change or, while reverting, to undo it
 * @param receipt what the last of the servers has said about its turn
 * @param problem what has failed, or empty
 */
public record Rollout(
    String id,
    Declaration change,
    Declaration replaced,
    Terms terms,
    Instant started,
    State state,
    List<String> servers,
    Receipt receipt,
    Optional<String> problem) {
  private static final int MAX_REASON_LENGTH = 1_000;

  /** The names are stored. */
  public enum State implements JobState {
    APPLYING,
    REVERTING,
    /** The change can neither go on nor be undone. Each server keeps what it runs. */
    HALTED,
    /** Like {@link #HALTED}, but an operator has canceled the job. */
    ABANDONED,
    /** A later rollout of the same thing has taken over. */
    SUPERSEDED,
    COMPLETED,
    FAILED;

    @Override
    public Stage stage() {
      return switch (this) {
        case APPLYING, REVERTING -> Stage.RUNNING;
        case HALTED -> Stage.HALTED;
        case ABANDONED, SUPERSEDED -> Stage.CANCELED;
        case COMPLETED -> Stage.COMPLETED;
        case FAILED -> Stage.FAILED;
      };
    }
  }

  /** Returns a rollout in which the last of some servers has its turn. */
  public static Rollout begin(
      String id,
      Declaration change,
      Declaration replaced,
      Terms terms,
      Instant started,
      List<String> servers) {
    return new Rollout(
        id,
        change,
        replaced,
        terms,
        started,
        State.APPLYING,
        servers,
        Receipt.NONE,
        Optional.empty());
  }

  public boolean isActive() {
    return state.stage().isInProgress();
  }

  /**
   * Returns whether the servers stay as they are until another rollout of the same thing completes.
   */
  public boolean isHalted() {
    return state == State.HALTED || state == State.ABANDONED;
  }

  /** Returns whether the rollout still decides what its servers run. */
  public boolean isOpen() {
    return isActive() || isHalted();
  }

  /** Returns the server that has, or last had, the turn in an active rollout. */
  public String currentServer() {
    return servers.getLast();
  }

  public boolean isTurnOf(String server) {
    return isActive() && !isBetweenTurns() && currentServer().equals(server);
  }

  /** Returns whether all the servers so far have given a positive receipt. */
  public boolean isBetweenTurns() {
    return state == State.APPLYING && receipt.status() == Receipt.Status.POSITIVE;
  }

  /** Returns whether a server should run the change while the rollout is active. */
  public boolean appliesTo(String server) {
    return servers.contains(server) && (state == State.APPLYING || !currentServer().equals(server));
  }

  /**
   * Returns whether a server must not catch up with the declared plugin while this rollout is open.
   * A halted withdrawal holds all servers, because the failed version is still the declared one. So
   * does a halted rollback, until the operator cancels it.
   */
  public boolean holds(String server) {
    return servers.contains(server)
        || (isHalted() && terms.occasion() == Occasion.WITHDRAWAL)
        || (state == State.HALTED && terms.occasion() == Occasion.ROLLBACK);
  }

  /** Returns whether the next server that runs the change must serve for the canary time. */
  public boolean needsCanary() {
    return !change.isConfiguration() && terms.occasion() == Occasion.CHANGE && !receipt.proven();
  }

  /** A server takes the next turn, before it changes anything. */
  public Rollout claim(String server) {
    if (!isBetweenTurns() || servers.contains(server)) {
      return this;
    }
    List<String> reached = Stream.concat(servers.stream(), Stream.of(server)).toList();
    return with(state, reached, receipt.forNextTurn(), Optional.empty());
  }

  /** The server that has the turn says how far it has come. */
  public Rollout report(String server, Receipt next) {
    if (!isTurnOf(server)) {
      return this;
    }
    return state == State.REVERTING && next.status() == Receipt.Status.POSITIVE
        ? passBack(Optional.empty())
        : with(state, servers, next, Optional.empty());
  }

  /** The canary has served its time without failing, but cannot recommend the change. */
  public Rollout askOperator(String server, String reason) {
    return state == State.APPLYING && isTurnOf(server)
        ? with(
            State.HALTED,
            servers,
            Receipt.worked().forNextTurn(),
            Optional.of("Server " + server + ": " + reason))
        : this;
  }

  /** Returns whether {@link #askOperator} has halted the rollout. No other halt keeps a receipt. */
  public boolean awaitsDecision() {
    return state == State.HALTED && receipt.proven();
  }

  /** A canary that fails while the operator decides is no proof, so a repetition needs another. */
  public Rollout refute(String server, String reason) {
    return awaitsDecision() && servers.contains(server)
        ? enter(State.HALTED, Optional.of("Server " + server + ": " + reason))
        : this;
  }

  /** An operator who repeats the change of a rollout that awaits a decision accepts its canary. */
  public Rollout following(Rollout earlier) {
    return earlier.awaitsDecision() && earlier.change.equals(change)
        ? with(state, servers, earlier.receipt, Optional.empty())
        : this;
  }

  /** No running server lacks the change. */
  public Rollout complete() {
    return isBetweenTurns() ? enter(State.COMPLETED, Optional.empty()) : this;
  }

  /** A server has failed or fallen silent, and may still have the change. */
  public Rollout fail(String server, String reason) {
    if (state == State.APPLYING) {
      return stop("Server " + server + ": " + reason);
    }
    return isTurnOf(server)
        ? passBack(Optional.of("Server " + server + " has not reverted: " + reason))
        : this;
  }

  /** A server has refused the change, or has undone it by itself. */
  public Rollout reject(String server, String reason) {
    Rollout failed = fail(server, reason);
    if (state != State.APPLYING || !failed.isHalted()) {
      return failed;
    }
    List<String> others = servers.stream().filter(each -> !each.equals(server)).toList();
    return others.isEmpty()
        ? failed.enter(State.REVERTING, Optional.empty())
        : failed.with(State.HALTED, others, Receipt.NONE, Optional.empty());
  }

  /** An operator cancels the job. The servers of a canceled revert return without taking turns. */
  public Rollout cancel() {
    String reason = "An operator has canceled it.";
    return switch (state) {
      case APPLYING -> stop(reason);
      case REVERTING -> enter(State.FAILED, Optional.of("An operator has ended its turns."));
      case HALTED -> enter(State.ABANDONED, Optional.empty());
      case ABANDONED, SUPERSEDED, COMPLETED, FAILED -> this;
    };
  }

  /**
   * An active rollout must end at once. Unless it halts, its servers return without taking turns.
   */
  Rollout interrupt(State end, String reason) {
    return enter(
        state == State.APPLYING && !isRevertible() ? State.HALTED : end, Optional.of(reason));
  }

  /** Another rollout has completed. */
  Rollout resolve(Rollout completed) {
    return isHalted() && change.key().equals(completed.change.key())
        ? enter(State.SUPERSEDED, Optional.empty())
        : this;
  }

  private Rollout stop(String reason) {
    return enter(isRevertible() ? State.REVERTING : State.HALTED, Optional.of(reason));
  }

  /**
   * Returns whether the replaced version is one to return to. It is not if it may be unable to open
   * the database, if the operator is rolling it back, or if it has just failed to stop.
   */
  private boolean isRevertible() {
    return !terms.schemaUpgrade()
        && terms.occasion() != Occasion.ROLLBACK
        && receipt.status() != Receipt.Status.AWAITING_RESTART;
  }

  private Rollout passBack(Optional<String> reason) {
    List<String> earlier = servers.subList(0, servers.size() - 1);
    return with(earlier.isEmpty() ? State.FAILED : state, earlier, Receipt.NONE, reason);
  }

  private Rollout enter(State next, Optional<String> reason) {
    return with(next, servers, Receipt.NONE, reason);
  }

  private Rollout with(
      State next, List<String> reached, Receipt latest, Optional<String> addedProblem) {
    return new Rollout(
        id,
        change,
        replaced,
        terms,
        started,
        next,
        reached,
        latest,
        Problem.join(problem, addedProblem.map(text -> AuditEvent.cut(text, MAX_REASON_LENGTH))));
  }
}
