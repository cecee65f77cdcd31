package io.stillpoint.api.coordination;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Resources that have one owner at a time, and the actions that owners recorded (COORD-4). A
 * resource keeps its owner until another takes over; nothing times out here.
 *
 * <p>Owners' names are the callers' to choose. One that is fresh for each attempt lets the caller
 * of {@link #acquire} or {@link #takeOver} settle an unknown outcome: {@link #current} has its
 * name, or the attempt did not succeed, or was taken over since.
 */
@ProviderType
public interface Ownership {
  /** The token of the present owner; empty if the resource never had one. */
  Optional<FencingToken> current(String resource, Deadline deadline);

  /** Becomes the first owner, of generation 1. */
  AcquireResult acquire(String resource, String owner, Deadline deadline);

  /**
   * Becomes the next owner, unless somebody else has become it since. Waits for an action that is
   * being recorded: after the takeover none of the former owner's is.
   *
   * @param replaced the token of the owner to replace, as {@link #current} or {@link
   *     AcquireResult.Lost} showed it; of an earlier epoch too
   */
  AcquireResult takeOver(FencingToken replaced, String owner, Deadline deadline);

  /**
   * Records an action, if the token is the present owner's; the check and the record are one. Also
   * for the token of a job: its subject's actions are those of the job. An unknown outcome is
   * settled by a repetition.
   *
   * @param action names this action of the subject for ever; who records it again, with whatever
   *     value or token, adds nothing
   */
  RecordResult record(FencingToken token, String action, Bytes value, Deadline deadline);

  /**
   * A subject's actions in the order in which they were recorded.
   *
   * @param after only those whose sequence is greater; 0 for all
   */
  List<Action> actions(
      FencingToken.Kind kind, String subject, long after, int limit, Deadline deadline);

  /**
   * Forgets what the present owner needs no more of its subject's actions, in one short
   * transaction. A forgotten action is recorded anew by who repeats it: so only those are forgotten
   * that nobody repeats. Those of a job end with {@link JobQueue#purge} by themselves. May be
   * repeated.
   *
   * @param upTo no action whose sequence is greater
   * @param limit at most so many, the oldest first
   * @return how many; 0 also if the token is fenced
   */
  int purge(FencingToken token, long upTo, int limit, Deadline deadline);

  /** How {@link #acquire} or {@link #takeOver} ended. */
  sealed interface AcquireResult {
    /** The caller is the owner now. */
    record Won(FencingToken token) implements AcquireResult {}

    /**
     * Somebody else is; nothing was changed.
     *
     * @param current empty if the resource never had an owner
     */
    record Lost(Optional<FencingToken> current) implements AcquireResult {}
  }

  /** How {@link #record} ended. */
  enum RecordResult {
    /** This call recorded it. */
    RECORDED,
    /** It was recorded before, by whomever. */
    EXISTING,
    /** The token is no longer the owner's; nothing was recorded. */
    FENCED
  }

  /**
   * What an owner recorded.
   *
   * @param sequence rises with each action of the store
   * @param action its name
   * @param token the token it was recorded under
   */
  record Action(long sequence, String action, FencingToken token, Bytes value) {
    public Action {
      Objects.requireNonNull(action, "action");
      Objects.requireNonNull(token, "token");
      Objects.requireNonNull(value, "value");
    }
  }
}
