package io.stillpoint.api.coordination;

import java.util.Objects;

/**
 * Proof that somebody owned something, checked inside each write that it guards. Issued by {@link
 * Ownership} for a resource and by {@link JobQueue} for a job; never made up by a caller. It is
 * fenced, for good, once another token of the same subject was issued, once its job was released or
 * completed, and once the store's epoch is another.
 *
 * @param kind which store issued it
 * @param subject the resource, or the job's id
 * @param owner the name that its owner chose
 * @param epoch the {@link Epoch#number} under which it was issued
 * @param generation from 1; one more than that of the token before it of the same subject
 * @param id random, never issued again, also not by a store that was restored to an earlier time
 */
public record FencingToken(
    Kind kind, String subject, String owner, long epoch, long generation, String id) {
  /** What a token is about. */
  public enum Kind {
    /** A resource of {@link Ownership}. */
    RESOURCE,
    /** A job of {@link JobQueue}. */
    JOB
  }

  public FencingToken {
    Objects.requireNonNull(kind, "kind");
    Objects.requireNonNull(subject, "subject");
    Objects.requireNonNull(owner, "owner");
    Objects.requireNonNull(id, "id");
  }

  /**
   * A name for what its owner stores outside the database, so that no other owner's is taken for
   * it: {@code e3-g2-} and the id. Safe in a file's name.
   */
  public String name() {
    return "e" + epoch + "-g" + generation + "-" + id;
  }
}
