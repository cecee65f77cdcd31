package io.stillpoint.engine.admin;

import java.util.List;
import java.util.OptionalLong;

/**
 * Reports the result of a swap's dry run for one table.
 *
 * @param source the instance that serves the table
 * @param target the instance that the table would move to
 * @param blockers the reasons why the swap would be rejected; empty if it can start
 * @param items the approximate item count; empty if measuring the table timed out
 * @param bytes the approximate table size; empty if measuring the table timed out
 */
public record SwapPlan(
    String account,
    String table,
    String source,
    String target,
    List<String> blockers,
    OptionalLong items,
    OptionalLong bytes) {
  /**
   * Swap throughput measured between SQLite and PostgreSQL in the slower direction, with 200-byte
   * items on two cores (docs/performance.md).
   */
  private static final long ITEMS_PER_SECOND = 30_000;

  private static final long BYTES_PER_SECOND = 200 * ITEMS_PER_SECOND;

  public SwapPlan {
    blockers = List.copyOf(blockers);
  }

  /** Estimates the duration of the swap on idle databases; empty if the table size is unknown. */
  public OptionalLong estimatedSeconds() {
    return items.isEmpty() || bytes.isEmpty()
        ? OptionalLong.empty()
        : OptionalLong.of(
            1
                + Math.max(
                    items.getAsLong() / ITEMS_PER_SECOND, bytes.getAsLong() / BYTES_PER_SECOND));
  }
}
