package io.stillpoint.system.dynamics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.system.Exports;
import io.stillpoint.system.ServiceHandle;
import io.stillpoint.system.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.osgi.framework.BundleContext;

/**
 * Holds two snapshots open while a bundle stops: an export run by the engine, and a snapshot opened
 * directly on the backend. Drop all references to this object before checking for class loader
 * leaks.
 */
final class HeldSnapshots {
  private static final String ACCOUNT = "000000000000";
  private static final String SNAPSHOTS = "io.stillpoint.engine.admin.Snapshots";

  /** Slow enough that the export cannot finish during a test. */
  private static final long ITEMS_PER_SECOND = 10;

  private final Path folder;
  private final Thread exporting;
  private final FutureTask<Object> export;
  private final ServiceHandle direct;
  private final ServiceHandle items;
  private final ServiceHandle storage;

  private HeldSnapshots(
      Path folder, FutureTask<Object> export, ServiceHandle direct, ServiceHandle storage) {
    this.folder = folder;
    this.export = export;
    this.direct = direct;
    this.storage = storage;
    items = direct.callFor("io.stillpoint.api.snapshot.EntryCursor", "items");
    exporting = new Thread(export, "export");
    exporting.setDaemon(true);
  }

  /**
   * Opens both snapshots and reads the first item of the direct one.
   *
   * @param instance the instance that stores the table
   * @param table a table larger than one page
   * @param folder an empty folder for the export
   */
  static HeldSnapshots open(BundleContext context, String instance, String table, Path folder) {
    ServiceHandle snapshots = ServiceHandle.of(context, SNAPSHOTS);
    Predicate<Object> shouldContinue = progress -> true;
    FutureTask<Object> export =
        new FutureTask<>(() -> {
          Exports.export(snapshots, table, folder.resolve("x"), ITEMS_PER_SECOND, shouldContinue);
          return null;
        });
    ServiceHandle engine =
        ServiceHandle.of(context, "io.stillpoint.api.snapshot.SnapshotEngine", instance);
    Object deadline =
        engine.newRecord(
            "io.stillpoint.api.storage.Deadline", System.nanoTime() + TimeUnit.SECONDS.toNanos(30));
    HeldSnapshots held =
        new HeldSnapshots(
            folder,
            export,
            engine.callFor(
                "io.stillpoint.api.snapshot.TableSnapshot",
                "openTableSnapshot",
                ACCOUNT,
                table,
                deadline),
            ServiceHandle.of(context, "io.stillpoint.api.storage.StorageEngine", instance));
    assertNotNull(held.items.call("next"), "the table has items");
    held.exporting.start();
    Waits.until(
        "the export's snapshot is open", () -> !((List<?>) snapshots.call("list")).isEmpty());
    assertEquals(2, held.permitsInUse(), "two snapshots hold a permit each");
    return held;
  }

  /** Returns the number of permits in use on the original instance, even after it has stopped. */
  private int permitsInUse() {
    ServiceHandle limits = storage.callFor("io.stillpoint.api.backend.Limits", "limits");
    return (int) limits.call("permits") - (int) limits.call("freePermits");
  }

  /** Asserts that the export fails with an explanation and leaves no file. */
  void assertExportFailed() throws InterruptedException, IOException, TimeoutException {
    ExecutionException failed =
        assertThrows(ExecutionException.class, () -> export.get(20, TimeUnit.SECONDS));
    Throwable error = failed.getCause();
    assertEquals(
        "io.stillpoint.engine.admin.AdminException", error.getClass().getName(), error::toString);
    assertTrue(error.getMessage().contains(" was not exported: "), error::getMessage);
    exporting.join(TimeUnit.SECONDS.toMillis(20));
    try (Stream<Path> left = Files.list(folder)) {
      assertEquals(List.of(), left.toList(), "files left by the failed export");
    }
  }

  /**
   * Asserts that the direct snapshot throws exactly once and that all permits are free (CONF-6,
   * SNAP-8).
   */
  void assertDirectSnapshotExpired() {
    RuntimeException error = assertThrows(RuntimeException.class, this::readRemaining);
    assertEquals(
        "io.stillpoint.api.error.SnapshotExpiredException",
        error.getClass().getName(),
        error::toString);
    assertNull(items.call("next"), "the cursor is exhausted after its error");
    assertEquals(0, permitsInUse(), "permits in use");
  }

  private int readRemaining() {
    int read = 0;
    while (items.call("next") != null) {
      read++;
    }
    return read;
  }

  /**
   * Asserts that the direct snapshot, which does not depend on the engine, can be read to its end.
   */
  void assertDirectSnapshotComplete(int all) {
    assertEquals(all - 1, readRemaining(), "remaining items of the direct snapshot");
    direct.call("close");
    assertEquals(0, permitsInUse(), "permits in use");
  }
}
