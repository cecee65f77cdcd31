package io.stillpoint.api.coordination;

import java.util.Objects;

/**
 * Proves ownership of a resource or job. Only the store issues tokens, and it validates them inside
 * each guarded write. A token is permanently <em>fenced</em> (invalid) once a newer one is issued
 * for its subject, its job is released or completed, or the epoch changes.
 *
 * @param subject the resource name or job ID
 * @param owner the name that the owner chose
 * @param epoch the {@link Epoch#number} in which the token was issued
 * @param generation starts at 1 and increments with each token for the subject
 * @param id a random ID that is never reused, even after a restore
 */
public record FencingToken(
    Kind kind, String subject, String owner, long epoch, long generation, String id) {
  /** The type of a token's subject. */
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
   * Returns a unique name such as {@code e3-g2-<id>}, safe for use in file names. Naming external
   * objects this way keeps a fenced owner from overwriting its successor's objects.
   */
  public String name() {
    return "e" + epoch + "-g" + generation + "-" + id;
  }
}
