package io.stillpoint.engine.deployment.signed;

import io.stillpoint.engine.admin.Declaration;
import io.stillpoint.engine.admin.DeploymentTarget;
import io.stillpoint.engine.admin.DeploymentTarget.Terms;
import io.stillpoint.engine.admin.JobState;
import io.stillpoint.engine.admin.Problem;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One change on its way through the servers.
 *
 * @param id also that of its job
 * @param replaced what was declared before, or else what the first server ran
 * @param servers those that the change has reached, in order. The last one has its turn: to apply
 *     the change or, while reverting, to undo it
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
    Optional<String> problem) {

  /** The names are stored. */
  public enum State implements JobState {
    APPLYING,
    REVERTING,
    COMPLETED,
    FAILED;

    @Override
    public Stage stage() {
      return switch (this) {
        case APPLYING, REVERTING -> Stage.RUNNING;
        case COMPLETED -> Stage.COMPLETED;
        case FAILED -> Stage.FAILED;
      };
    }
  }

  public boolean isActive() {
    return !state.stage().isFinished();
  }

  /** Returns the server for which an active rollout waits. */
  public String currentServer() {
    return servers.get(servers.size() - 1);
  }

  /** Returns whether a server should run the change while the rollout is active. */
  public boolean appliesTo(String server) {
    return servers.contains(server) && (state == State.APPLYING || !currentServer().equals(server));
  }

  public Rollout passTo(String server) {
    return with(
        state, Stream.concat(servers.stream(), Stream.of(server)).toList(), Optional.empty());
  }

  /** Returns whether a server that has applied the change cannot or must not return. */
  public boolean isForwardOnly() {
    return terms.schemaUpgrade() || terms.occasion() == DeploymentTarget.Occasion.WITHDRAWAL;
  }

  public boolean isRevertible() {
    return state == State.APPLYING && !isForwardOnly();
  }

  public Rollout withProblem(String reason) {
    return with(state, servers, Optional.of(reason));
  }

  public Rollout complete() {
    return with(State.COMPLETED, servers, Optional.empty());
  }

  public Rollout revert(String reason) {
    return with(State.REVERTING, servers, Optional.of(reason));
  }

  /**
   * Returns the turn to the server before. The note says why this one has not reverted, or is
   * empty.
   */
  public Rollout passBack(Optional<String> note) {
    return with(
        servers.size() == 1 ? State.FAILED : state, servers.subList(0, servers.size() - 1), note);
  }

  public Rollout abandon(String reason) {
    return with(State.FAILED, List.of(), Optional.of(reason));
  }

  private Rollout with(State next, List<String> reached, Optional<String> addedProblem) {
    return new Rollout(
        id, change, replaced, terms, started, next, reached, Problem.join(problem, addedProblem));
  }
}
