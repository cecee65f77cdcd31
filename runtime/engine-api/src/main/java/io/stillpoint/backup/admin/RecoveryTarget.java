package io.stillpoint.backup.admin;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Declaration;
import io.stillpoint.engine.admin.JobSummary;
import io.stillpoint.engine.admin.Roles;
import java.util.Optional;

/**
 * What a {@link FullRestore} needs of the server. The caller supplies it, because backups cannot
 * depend on plugins and triggers. Methods block, and throw {@link AdminException}.
 */
@org.osgi.annotation.versioning.ConsumerType
public interface RecoveryTarget {
  /**
   * A trigger of the lost deployment.
   *
   * @param exists whether this server has one with the same definition
   */
  record Trigger(String account, String table, String details, boolean exists) {}

  /** Returns what this server lacks of a declaration, if anything. */
  Optional<Declaration> missingPart(Declaration saved);

  /** Adds an instance or settings, and waits until all running servers have them. */
  void declare(Declaration missing);

  /** Describes a trigger from its stored form. */
  Trigger describeTrigger(String stored);

  /** Creates a trigger at the start of its table's stream. */
  void createTrigger(String stored);

  Roles roles();

  /** Waits for a job as long as the operator wants to, and returns its state. */
  JobSummary follow(String job);
}
