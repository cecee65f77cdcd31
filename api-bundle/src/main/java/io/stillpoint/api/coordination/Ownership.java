package io.stillpoint.api.coordination;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Assigns each resource to one owner and keeps a fenced log of the owner's actions (COORD-4).
 * Ownership does not expire; it lasts until a takeover.
 *
 * <p>Callers choose owner names. With a unique name per attempt, a caller can resolve an unknown
 * outcome by comparing that name with {@link #current}.
 */
@ConsumerType
public interface Ownership {
  /** Returns the current owner's token, or empty if the resource has never been owned. */
  Optional<FencingToken> current(String resource, Deadline deadline);

  /** Acquires a resource that has never been owned. The token has generation 1. */
  AcquireResult acquire(String resource, String owner, Deadline deadline);

  /**
   * Replaces the owner if {@code replaced} is still the latest token. Waits for an in-flight {@link
   * #record}, so the former owner records nothing after this call returns.
   *
   * @param replaced the token from {@link #current} or {@link AcquireResult.Lost}; may be from an
   *     earlier epoch
   */
  AcquireResult takeOver(FencingToken replaced, String owner, Deadline deadline);

  /**
   * Atomically validates a resource or job token and records an action for its subject. Safe to
   * retry.
   *
   * @param action a name unique within the subject; recording it again has no effect, whatever the
   *     value or token
   */
  RecordResult record(FencingToken token, String action, Bytes value, Deadline deadline);

  /**
   * Returns up to {@code limit} actions of a subject, oldest first.
   *
   * @param after the exclusive lower bound of the sequence number; 0 starts at the beginning
   */
  List<Action> actions(
      FencingToken.Kind kind, String subject, long after, int limit, Deadline deadline);

  /**
   * Deletes the oldest actions of the token's subject. A deleted action can be recorded again, so
   * purge only actions that will not be retried. This call is safe to retry.
   *
   * @param upTo the inclusive upper bound of the sequence number
   * @param limit the maximum number of actions to delete
   * @return the number of actions deleted; 0 if the token is fenced
   */
  int purge(FencingToken token, long upTo, int limit, Deadline deadline);

  /** The result of {@link #acquire} or {@link #takeOver}. */
  sealed interface AcquireResult {
    /** The caller now owns the resource. */
    record Won(FencingToken token) implements AcquireResult {}

    /**
     * The resource did not have the expected owner. Nothing was changed.
     *
     * @param current the owner's token; empty if the resource has never been owned
     */
    record Lost(Optional<FencingToken> current) implements AcquireResult {}
  }

  /** The result of {@link #record}. */
  enum RecordResult {
    /** This call recorded the action. */
    RECORDED,
    /** The action was already recorded, possibly by another owner. */
    EXISTING,
    /** The token is no longer valid. Nothing was recorded. */
    FENCED
  }

  /**
   * A recorded action.
   *
   * @param sequence increases with each action in the store
   * @param action the action's name
   * @param token the token that authorized the action
   */
  record Action(long sequence, String action, FencingToken token, Bytes value) {
    public Action {
      Objects.requireNonNull(action, "action");
      Objects.requireNonNull(token, "token");
      Objects.requireNonNull(value, "value");
    }
  }
}
