package io.stillpoint.engine.deployment.signed;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * One version of the {@link DeploymentRecord}.
 *
 * @param number counts the changes
 * @param id random. It names the signature, and tells revisions with one number apart
 * @param ancestors the numbers of its parents and of the ancestors within {@value #HISTORY}
 *     changes, by ID
 */
public record Revision(
    long number, String id, Map<String, Long> ancestors, DeploymentRecord content) {
  /** Stands for a missing record, from which all others descend. */
  public static final Revision NONE = new Revision(0, "", Map.of(), DeploymentRecord.EMPTY);

  static final int HISTORY = 100;

  boolean exists() {
    return !id.isEmpty();
  }

  Revision next(DeploymentRecord changed) {
    return childOf(List.of(this), changed);
  }

  /**
   * Returns a new revision. With two parents it ends their fork, as the servers of both follow it.
   */
  static Revision childOf(List<Revision> parents, DeploymentRecord content) {
    long number = parents.stream().mapToLong(Revision::number).max().orElseThrow() + 1;
    Map<String, Long> ancestors = new HashMap<>();
    parents.forEach(parent -> ancestors.putAll(parent.ancestors));
    ancestors.values().removeIf(ancestor -> ancestor < number - HISTORY);
    parents.stream()
        .filter(Revision::exists)
        .forEach(parent -> ancestors.put(parent.id, parent.number));
    return new Revision(number, UUID.randomUUID().toString(), ancestors, content);
  }

  /** Returns whether another revision is known to be an ancestor. */
  boolean descendsFrom(Revision other) {
    return other.exists() ? ancestors.containsKey(other.id) : exists();
  }

  /**
   * Returns whether a server that knows another revision may move on to this one. A server that has
   * been away for too long to find its revision among the ancestors may, unless a withdrawal is
   * missing.
   */
  boolean follows(Revision known) {
    return descendsFrom(known)
        || (known.number < number - HISTORY
            && content.withdrawn().containsAll(known.content.withdrawn()));
  }
}
