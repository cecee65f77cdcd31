package io.stillpoint.engine.rollouts;

import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * One version of the {@link DeploymentRecord}.
 *
 * @param number counts the changes
 * @param id random. It names the signature, and tells revisions with one number apart
 * @param ancestors the IDs of the revisions before, newest first, back to the last repair or up to
 *     a limit
 */
record Revision(long number, String id, List<String> ancestors, DeploymentRecord content) {
  /** Stands for a missing record. */
  static final Revision NONE = new Revision(0, "", List.of(), DeploymentRecord.EMPTY);

  private static final int MAX_ANCESTORS = 100;

  Revision next(DeploymentRecord changed) {
    return new Revision(
        number + 1,
        UUID.randomUUID().toString(),
        Stream.concat(Stream.of(id), ancestors.stream()).limit(MAX_ANCESTORS).toList(),
        changed);
  }

  /** Returns a revision without ancestors, which therefore ends a fork. */
  static Revision repaired(long number, DeploymentRecord content) {
    return new Revision(number, UUID.randomUUID().toString(), List.of(), content);
  }

  /** Returns whether a server that knows another revision may move on to this one. */
  boolean follows(Revision known) {
    boolean forked = number - known.number <= ancestors.size() && !ancestors.contains(known.id);
    return number > known.number
        && !forked
        && content.revoked().containsAll(known.content.revoked());
  }

  /** Returns whether another revision is older, and has no revocation that a repair would need. */
  boolean supersedes(Revision other) {
    return other.number < number && content.revoked().containsAll(other.content.revoked());
  }
}
