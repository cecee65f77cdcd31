package io.stillpoint.api.coordination;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Work that one worker at a time does (COORD-5). A claim raises the job's generation and holds a
 * lease by the database's clock. After the lease the job can be claimed by another; until that
 * happens its owner goes on as if nothing was. So a job may be done twice in part, and everything
 * that it does must be safe to repeat or be guarded by its token; it is completed once.
 *
 * <p>Durations are rounded to milliseconds. A job that was claimed under an earlier epoch can be
 * claimed at once: its owner is fenced already.
 */
@ProviderType
public interface JobQueue {
  /**
   * Adds a job. An unknown outcome is settled by a repetition.
   *
   * @param id names the job, in all queues, until it is forgotten
   * @param delay nobody can claim it earlier; zero for at once
   * @return false if the id was used before; then nothing was changed
   */
  boolean add(String id, String queue, Bytes payload, Duration delay, Deadline deadline);

  /** A job, done or not; empty if there never was one of the id. */
  Optional<Job> find(String id, Deadline deadline);

  /** The jobs of a queue that are not DONE, in the order in which they were added. */
  List<Job> unfinished(String queue, int limit, Deadline deadline);

  /**
   * Claims the first job of a queue, as they were added, that can be claimed. Never waits for
   * another claim. After an unknown outcome claim again: what this call may have got comes back
   * when its lease ends.
   *
   * @param owner the worker's name
   * @param lease how long the job is kept from others, from now on
   * @return empty if there is none now
   */
  Optional<Claim> claim(String queue, String owner, Duration lease, Deadline deadline);

  /**
   * Records how far a job has come and begins its lease anew. May be repeated.
   *
   * @param progress what the next owner needs to go on
   * @param lease from now on
   */
  ClaimStatus checkpoint(FencingToken token, Bytes progress, Duration lease, Deadline deadline);

  /**
   * Gives a job back; its progress stays.
   *
   * @param delay nobody can claim it earlier
   * @return false if the token is fenced; then nothing was changed. A token that gave its job back
   *     is fenced, so a repetition answers false
   */
  boolean release(FencingToken token, Duration delay, Deadline deadline);

  /**
   * Ends a job. Completing it again with the same token changes nothing and answers true, which
   * settles an unknown outcome.
   *
   * @return false if the token is fenced; then nothing was changed
   */
  boolean complete(FencingToken token, Bytes result, Deadline deadline);

  /**
   * Asks a job's owner, the present one or the next, to end it early.
   *
   * @return false if there is no such job, or it is DONE
   */
  boolean cancel(String id, Deadline deadline);

  /**
   * Forgets the jobs of a queue that are DONE for a while, with the actions that were recorded
   * under their tokens, in one short transaction. Their ids are free again, and who repeats a
   * completion is told that its token is fenced: so the age is longer than anybody repeats one. May
   * be repeated.
   *
   * @param age since the completion, by the database's clock
   * @param limit at most so many, those first that were completed first
   * @return how many
   */
  int purge(String queue, Duration age, int limit, Deadline deadline);

  /**
   * A job and the right to do it.
   *
   * @param job as it is with this claim
   */
  record Claim(Job job, FencingToken token) {
    public Claim {
      Objects.requireNonNull(job, "job");
      Objects.requireNonNull(token, "token");
    }
  }

  /** What a token was worth at {@link #checkpoint}. */
  enum ClaimStatus {
    /** The job is its owner's, and the progress is recorded. */
    HELD,
    /** The same, and somebody wants the job ended. */
    CANCELLED,
    /** The job is another's, or done; nothing was changed. */
    FENCED
  }
}
