package io.stillpoint.api.coordination;

import io.stillpoint.api.bytes.Bytes;
import java.util.Objects;

/**
 * A job as it was when it was read.
 *
 * @param id names this job for ever
 * @param queue whose workers may claim it
 * @param payload what is needed to do it
 * @param generation how often it was claimed
 * @param owner who claimed it last; empty if nobody did
 * @param progress what {@link JobQueue#checkpoint} was given last; empty if nothing
 * @param cancelled whether somebody wants it ended early; its owner decides how
 * @param result what {@link JobQueue#complete} was given; empty until then
 */
public record Job(
    String id,
    String queue,
    Bytes payload,
    State state,
    long generation,
    String owner,
    Bytes progress,
    boolean cancelled,
    Bytes result) {
  /** Where a job is. */
  public enum State {
    /** Nobody has it; it can be claimed when its time has come. */
    READY,
    /** Its owner has it until its lease ends, and then until it is claimed again. */
    CLAIMED,
    /** For good, until it is forgotten. */
    DONE
  }

  public Job {
    Objects.requireNonNull(id, "id");
    Objects.requireNonNull(queue, "queue");
    Objects.requireNonNull(payload, "payload");
    Objects.requireNonNull(state, "state");
    Objects.requireNonNull(owner, "owner");
    Objects.requireNonNull(progress, "progress");
    Objects.requireNonNull(result, "result");
  }
}
