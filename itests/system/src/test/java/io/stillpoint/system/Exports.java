package io.stillpoint.system;

import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Runs exports by reflection, because the server's classes are not on the test class path. */
public final class Exports {
  private static final String ACCOUNT = "000000000000";

  private Exports() {}

  /**
   * Returns a progress callback that pauses an export, with its snapshot open, until a condition
   * holds. Only an export that lasts more than a second reports progress.
   */
  static Predicate<Object> pauseUntil(String description, BooleanSupplier condition) {
    return progress -> {
      Waits.until(description, condition);
      return true;
    };
  }

  /**
   * Exports a table in key order and blocks until the file is complete. Exceptions from the service
   * propagate.
   *
   * @param snapshots the server's snapshot admin service
   * @param itemsPerSecond the rate limit, or 0 for none
   * @param shouldContinue receives progress and returns false to cancel
   */
  public static void export(
      ServiceHandle snapshots,
      String table,
      Path file,
      long itemsPerSecond,
      Predicate<Object> shouldContinue) {
    Object request =
        snapshots.newRecord(
            "io.stillpoint.engine.admin.ExportRequest",
            ACCOUNT,
            table,
            file,
            itemsPerSecond,
            false,
            false,
            0L);
    Object unused = snapshots.call("export", request, shouldContinue);
  }
}
