package io.stillpoint.backup.continuous;

import java.util.Set;

/**
 * The IDs under which one deployment has written backups and archives. A table's ID does not say
 * whose data a file has, because a clone has the table IDs of its original.
 *
 * @param predecessors the deployments whose tables this one has taken over, such as after the loss
 *     of its home
 */
public record Lineage(String deployment, Set<String> predecessors) {
  /** The lineage of a reader that has written nothing to the store. */
  public static final Lineage NONE = new Lineage("(none)", Set.of());

  public boolean includes(RestoreSource source) {
    return deployment.equals(source.deployment()) || predecessors.contains(source.deployment());
  }
}
