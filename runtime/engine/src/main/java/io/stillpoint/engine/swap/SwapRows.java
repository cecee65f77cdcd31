package io.stillpoint.engine.swap;

import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.directory.Lease;
import io.stillpoint.engine.registry.NameRegistry;
import io.stillpoint.engine.registry.TableRegistration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The swaps' rows on the home instance. Errors are those of {@link NameRegistry}, and {@link
 * StaleRevisionException} where somebody else changed the row first. Thread safe.
 */
public final class SwapRows {
  private static final String COLLECTION = "swap";
  private static final int PAGE = 1000;

  private final NameRegistry home;

  public SwapRows(NameRegistry home) {
    this.home = home;
  }

  Optional<SwapRow> find(String account, String name, Deadline deadline) {
    try (Lease<CoordinationStore> lease = home.lease()) {
      return lease
          .service()
          .keyValues()
          .get(COLLECTION, key(account, name), deadline)
          .map(SwapRows::row);
    }
  }

  /**
   * What was seen since the row was read belongs to it, if this returns.
   *
   * @throws StaleRevisionException if the row was changed
   */
  void requireUnchanged(SwapRow row, Deadline deadline) {
    long now = find(row.account(), row.name(), deadline).map(SwapRow::revision).orElse(0L);
    if (now != row.revision()) {
      throw new StaleRevisionException("the swap of " + row.name() + " was changed", now);
    }
  }

  /**
   * Whether a swap that a table's definition names has not ended. A table that was restored from an
   * old copy of its instance may name one that has.
   */
  public boolean isUnderWay(String account, String name, String id, Deadline deadline) {
    return find(account, name, deadline)
        .filter(row -> row.id().equals(id) && row.wish() != SwapRow.Wish.ENDED)
        .isPresent();
  }

  /** Whether a table is in a swap that has not ended. */
  public boolean isUnderWay(TableRegistration table, Deadline deadline) {
    return find(table.account(), table.name(), deadline)
        .filter(row -> row.table().equals(table.table()) && row.wish() != SwapRow.Wish.ENDED)
        .isPresent();
  }

  /** All of them, by account and name. */
  List<SwapRow> all(Deadline deadline) {
    List<SwapRow> rows = new ArrayList<>();
    String after = "";
    try (Lease<CoordinationStore> lease = home.lease()) {
      while (true) {
        List<VersionedRow> page =
            lease.service().keyValues().list(COLLECTION, after, PAGE, deadline);
        page.forEach(row -> rows.add(row(row)));
        if (page.size() < PAGE) {
          return rows;
        }
        after = page.get(page.size() - 1).key();
      }
    }
  }

  /** Adds a row, in place of one that is over. */
  SwapRow create(SwapRow row, Optional<SwapRow> over, Deadline deadline) {
    if (over.isPresent()) {
      return update(row, over.get().revision(), deadline);
    }
    try (Lease<CoordinationStore> lease = home.lease()) {
      return row(
          lease
              .service()
              .keyValues()
              .create(COLLECTION, key(row.account(), row.name()), row.encode(), deadline));
    }
  }

  /** Replaces the row that this one was made from. */
  SwapRow update(SwapRow row, Deadline deadline) {
    return update(row, row.revision(), deadline);
  }

  private SwapRow update(SwapRow row, long expected, Deadline deadline) {
    try (Lease<CoordinationStore> lease = home.lease()) {
      return row(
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

  private static SwapRow row(VersionedRow row) {
    return SwapRow.decode(row.value(), row.revision());
  }
}
