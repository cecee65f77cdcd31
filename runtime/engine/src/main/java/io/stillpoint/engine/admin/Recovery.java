package io.stillpoint.engine.admin;

import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Finds and resolves disagreements between the name registry and the instances, which arise when a
 * database is restored or lost. No method deletes data. Methods block, and throw {@link
 * AdminException} if the metadata store is unavailable. Implementations are thread-safe.
 */
@ProviderType
public interface Recovery {
  /** What {@link #accept} has done. */
  enum Acceptance {
    /** A refused database serves, on a new timeline. */
    CHOSEN,
    /** The warning about a rollback has ended. */
    ACKNOWLEDGED,
    /** The instance was serving without a warning. */
    UNCHANGED
  }

  /**
   * Accepts an instance's database as it is.
   *
   * @param discardWrites whether to serve a database that is refused for lacking writes
   * @throws AdminException if the instance is unavailable, or is refused here while another server
   *     serves it
   */
  Acceptance accept(String instance, boolean discardWrites);

  /** Returns the disagreements that the reachable instances show. */
  List<Disagreement> disagreements();

  /**
   * Makes the copy on an instance serve its table, registering the table if necessary.
   *
   * @param discardWrites whether to accept a copy that may lack acknowledged writes
   * @param dryRun whether only to validate the request
   * @throws AdminException if the table needs no recovery, or the copy is absent, incomplete or not
   *     accepted
   */
  void use(String account, String table, String instance, boolean discardWrites, boolean dryRun);

  /**
   * Unregisters a lost table, which frees its name.
   *
   * @param discardWrites must be true, to confirm that the table's data is given up
   * @param dryRun whether only to validate the request
   * @throws AdminException if a reachable instance has a complete copy
   */
  void forget(String account, String table, boolean discardWrites, boolean dryRun);
}
