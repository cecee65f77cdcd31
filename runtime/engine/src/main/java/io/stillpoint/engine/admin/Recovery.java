package io.stillpoint.engine.admin;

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
}
