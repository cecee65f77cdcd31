package io.stillpoint.engine.catalog;

import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.backend.Lease;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Stores swap records in the metadata store. Methods block and fail like those of {@link
 * NameRegistry}. Writes throw {@link StaleRevisionException} after a concurrent change.
 * Thread-safe.
 */
public final class SwapRecords {
  private static final String COLLECTION = "swap";
  private static final int PAGE_SIZE = 1000;

  private final NameRegistry registry;

  public SwapRecords(NameRegistry registry) {
    this.registry = registry;
  }

  public Optional<SwapRecord> find(String account, String name, Deadline deadline) {
    try (Lease<CoordinationStore> lease = registry.lease()) {
      return lease
          .service()
          .keyValues()
          .get(COLLECTION, key(account, name), deadline)
          .map(SwapRecords::decode);
    }
  }

  /**
   * Confirms that a record is still current, and so was current during the caller's other reads.
   *
   * @throws StaleRevisionException if the record has changed
   */
  public void requireUnchanged(SwapRecord row, Deadline deadline) {
    long current = find(row.account(), row.name(), deadline).map(SwapRecord::revision).orElse(0L);
    if (current != row.revision()) {
      throw new StaleRevisionException(
          "The swap record of " + row.name() + " changed concurrently", current);
    }
  }

  /**
   * Returns whether the swap with this ID exists and has not ended. A table restored from a backup
   * may still refer to an ended swap.
   */
  public boolean isActive(String account, String name, String id, Deadline deadline) {
    return find(account, name, deadline)
        .filter(row -> row.id().equals(id) && row.state() != SwapRecord.State.ENDED)
        .isPresent();
  }

  /** Returns whether the table is in a swap that has not ended. */
  public boolean isActive(TableRegistration table, Deadline deadline) {
    return find(table.account(), table.name(), deadline)
        .filter(row -> row.table().equals(table.table()) && row.state() != SwapRecord.State.ENDED)
        .isPresent();
  }

  /** Lists all records, including ended ones, ordered by account and table name. */
  public List<SwapRecord> listAll(Deadline deadline) {
    List<SwapRecord> rows = new ArrayList<>();
    String after = "";
    try (Lease<CoordinationStore> lease = registry.lease()) {
      while (true) {
        List<VersionedRow> page =
            lease.service().keyValues().list(COLLECTION, after, PAGE_SIZE, deadline);
        page.forEach(row -> rows.add(decode(row)));
        if (page.size() < PAGE_SIZE) {
          return rows;
        }
        after = page.get(page.size() - 1).key();
      }
    }
  }

  /** Stores the record of a new swap, overwriting {@code replaced} if present. */
  public SwapRecord create(SwapRecord row, Optional<SwapRecord> replaced, Deadline deadline) {
    if (replaced.isPresent()) {
      return update(row, replaced.get().revision(), deadline);
    }
    try (Lease<CoordinationStore> lease = registry.lease()) {
      return decode(
          lease
              .service()
              .keyValues()
              .create(COLLECTION, key(row.account(), row.name()), row.encode(), deadline));
    }
  }

  /** Stores a modified record if its revision is still current, and returns the stored version. */
  public SwapRecord update(SwapRecord row, Deadline deadline) {
    return update(row, row.revision(), deadline);
  }

  private SwapRecord update(SwapRecord row, long expected, Deadline deadline) {
    try (Lease<CoordinationStore> lease = registry.lease()) {
      return decode(
          lease
              .service()
              .keyValues()
              .update(
                  COLLECTION, key(row.account(), row.name()), expected, row.encode(), deadline));
    }
  }

  private static String key(String account, String name) {
    return account + "/" + name;
  }

  private static SwapRecord decode(VersionedRow row) {
    return SwapRecord.decode(row.value(), row.revision());
  }
}
