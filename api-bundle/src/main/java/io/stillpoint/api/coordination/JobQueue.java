package io.stillpoint.api.coordination;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A durable queue that leases each job to one worker at a time (COORD-5).
 *
 * <p>A claim increments the job's generation and starts a lease, measured in milliseconds. A store
 * without a clock of its own lets each claimant time a lease or delay from when it first sees it,
 * so it may end late, but never early. After the lease expires, the owner's token stays valid until
 * another worker claims the job. A job claimed in an earlier epoch can be claimed immediately.
 *
 * <p>A job completes once, but its steps may run more than once. Each step must therefore be
 * idempotent or guarded by the fencing token.
 */
@ConsumerType
public interface JobQueue {
  /**
   * Adds a job. Safe to retry.
   *
   * @param id unique across all queues until the job is purged
   * @param delay the time before the job can be claimed; may be zero
   * @return false, with no change, if the ID exists
   */
  boolean add(String id, String queue, Bytes payload, Duration delay, Deadline deadline);

  /** Returns the job with the given ID, in any state. */
  Optional<Job> find(String id, Deadline deadline);

  /** Returns up to {@code limit} jobs of a queue that are not DONE, oldest first. */
  List<Job> unfinished(String queue, int limit, Deadline deadline);

  /**
   * Claims the oldest claimable job without waiting for other claims. After an unknown outcome,
   * claim again: a job claimed by the failed call becomes available when its lease expires.
   *
   * @param owner the worker's name
   * @param lease how long other workers are excluded, starting now
   * @return empty if no job is claimable
   */
  Optional<Claim> claim(String queue, String owner, Duration lease, Deadline deadline);

  /**
   * Saves a job's progress and renews its lease. Safe to retry.
   *
   * @param progress the state from which the next owner resumes
   * @param lease the new lease, starting now
   */
  ClaimStatus checkpoint(FencingToken token, Bytes progress, Duration lease, Deadline deadline);

  /**
   * Returns a job to the queue, keeping its progress. This fences the token, so a retry returns
   * false.
   *
   * @param delay the time before the job can be claimed again
   * @return false, with no change, if the token is fenced
   */
  boolean release(FencingToken token, Duration delay, Deadline deadline);

  /**
   * Completes a job. A retry with the same token changes nothing and returns true.
   *
   * @return false, with no change, if the token is fenced
   */
  boolean complete(FencingToken token, Bytes result, Deadline deadline);

  /**
   * Requests that the job's current or next owner stop it.
   *
   * @return false if the job does not exist or is DONE
   */
  boolean cancel(String id, Deadline deadline);

  /**
   * Deletes completed jobs and their recorded actions, earliest completion first, and frees their
   * IDs. Safe to retry.
   *
   * @param age the minimum time since completion, by the database's or the servers' clocks; must
   *     outlast any retry of {@link #complete}, which returns false for a purged job
   * @param limit the maximum number of jobs to delete
   * @return the number of jobs deleted
   */
  int purge(String queue, Duration age, int limit, Deadline deadline);

  /** A newly claimed job and the token that authorizes changes to it. */
  record Claim(Job job, FencingToken token) {
    public Claim {
      Objects.requireNonNull(job, "job");
      Objects.requireNonNull(token, "token");
    }
  }

  /** The result of {@link #checkpoint}. */
  enum ClaimStatus {
    /** The caller still owns the job, and the progress was saved. */
    HELD,
    /** The progress was saved, but cancellation has been requested. */
    CANCELLED,
    /** The caller no longer owns the job. Nothing was changed. */
    FENCED
  }
}
