package io.stillpoint.api.storage;

import java.util.List;
import java.util.Optional;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Reports an instance's internal state to operators. A backend overrides only the methods that
 * apply to it. Client requests never use this facet. Implementations must be thread-safe.
 */
@ConsumerType
public interface Diagnostics {
  /** Reports nothing. */
  Diagnostics NONE = new Diagnostics() {};

  /** Returns the current values of backend-specific metrics. Must return promptly. */
  default List<Gauge> gauges() {
    return List.of();
  }

  /**
   * Returns the address of the database server that currently takes this instance's writes, if
   * there is a single one and it is known. Must not block.
   */
  default Optional<String> primary() {
    return Optional.empty();
  }

  /**
   * Returns what needs an operator's attention although the instance serves, such as another
   * session's lock that blocks requests. Each text gives the cause and the remedy, and contains no
   * secret, item or query. The server's health warns until the list is empty. Must not block.
   */
  default List<String> warnings() {
    return List.of();
  }

  /** Returns the background drops whose last attempt failed. Must not block. */
  default List<DeferredDrop> deferredDrops() {
    return List.of();
  }

  /** Asks the backend to retry its {@link #deferredDrops} now, for an operator. Must not block. */
  default void retryDrops() {}

  /**
   * Finds data that belongs to no table, for example after the catalog was restored. Never reports
   * data of a table that is live, being deleted or being created concurrently.
   */
  default List<Orphan> orphans(Deadline deadline) {
    return List.of();
  }

  /**
   * Permanently removes orphans. Checks each one again, and keeps any that is in use or now belongs
   * to a table.
   *
   * @param names names reported by {@link #orphans}
   * @return the names that this call removed
   * @throws io.stillpoint.api.error.OutcomeUnknownException if some may have been removed
   */
  default List<String> reclaim(List<String> names, Deadline deadline) {
    return List.of();
  }
}
