package io.stillpoint.api.coordination;

import io.stillpoint.api.bytes.Bytes;
import java.util.Objects;

/**
 * The state of a background job at the time it was read.
 *
 * @param id unique across all queues
 * @param queue the queue from which workers claim the job
 * @param payload the job's input
 * @param generation the number of times the job has been claimed
 * @param owner the worker that claimed it last; empty if never claimed
 * @param progress the latest {@link JobQueue#checkpoint}; empty if there is none
 * @param cancelled whether cancellation was requested; the owner decides how to stop
 * @param result the value passed to {@link JobQueue#complete}; empty until then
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
  /** The lifecycle of a job. */
  public enum State {
    /** Unowned, and claimable once its delay has elapsed. */
    READY,
    /** Owned by a worker. Another worker may claim it after the lease expires. */
    CLAIMED,
    /** Completed, and retained until purged. */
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
