package io.stillpoint.sqlite;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.WriteId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A call that is still inside SQLite when its instance ends, as one is whose sync a slow disk
 * holds: nothing can cut it short, and its handle is closed when it has come back.
 */
@Timeout(60)
class LateCallTest {
  /** Long enough for an instance that gives up to have done so. */
  private static final Duration PATIENCE = Duration.ofMillis(2_500);

  @TempDir Path folder;
  private final CountDownLatch held = new CountDownLatch(1);
  private final CompletableFuture<Void> release = new CompletableFuture<>();

  @AfterEach
  void releaseAll() {
    release.complete(null);
  }

  private Path file() {
    return folder.resolve("t.db");
  }

  private Settings settings() {
    return Settings.file("t", file());
  }

  /** Not to be interrupted, like a sync. */
  private void hold() {
    held.countDown();
    release.join();
  }

  /** Keeps the thread that writes until the release: what depends on a commit runs there. */
  private void holdWriter(Started started, StoredTable table) {
    Thread test = Thread.currentThread();
    Batch batch =
        new Batch(
            WriteId.fresh(),
            List.of(table.at()),
            List.of(
                Change.put(
                    table.id(),
                    Spaces.ITEMS,
                    Started.key("a"),
                    Expectation.any(),
                    Started.value(Started.key("a"), 10))));
    // One that is committed before anything depends on it holds nobody.
    while (held.getCount() > 0) {
      CompletableFuture<Void> after =
          started
              .storage()
              .commit(batch, Started.in(10))
              .thenRun(
                  () -> {
                    if (Thread.currentThread() != test) {
                      hold();
                    }
                  })
              .toCompletableFuture();
      while (held.getCount() > 0 && !after.isDone()) {
        Thread.onSpinWait();
      }
    }
  }

  private void assertSuccessorServesWhenItHasComeBack(Started ending) {
    ending.instance.close(PATIENCE);
    try (Started successor = Started.begin(settings())) {
      String reason = successor.await(InstanceStatus.FAILED);
      assertTrue(reason.contains("is in use by another instance"), reason);
      release.complete(null);
      successor.await(InstanceStatus.SERVING);
    }
  }

  @Test
  @Tag("RT-3")
  void a_successor_serves_once_a_late_write_has_come_back() {
    Started started = Started.serving(settings());
    holdWriter(started, started.table("a"));
    assertSuccessorServesWhenItHasComeBack(started);
  }

  @Test
  @Tag("RT-3")
  void a_successor_serves_once_a_late_copy_has_come_back() throws Exception {
    Started.serving(settings()).close();
    OpenTest.run(
        file(),
        "CREATE TABLE filler AS WITH RECURSIVE n(i) AS"
            + " (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 20000) SELECT i FROM n");
    Started started = Started.serving(settings());
    Thread copy =
        new Thread(
            () -> {
              try {
                started.instance.copies().copyTo(folder.resolve("copy.db"), bytes -> hold());
              } catch (java.io.IOException | RuntimeException e) {
                // It was ended.
              }
            });
    copy.start();
    assertTrue(held.await(10, TimeUnit.SECONDS), "the copy reports progress");
    assertSuccessorServesWhenItHasComeBack(started);
    copy.join();
    assertFalse(Files.exists(folder.resolve("copy.db")), "a copy that was ended is none");
  }

  @Test
  @Tag("OPS-9")
  void a_replaced_file_is_saved_once_a_late_write_has_come_back() throws Exception {
    Path copy = folder.resolve("copy.db");
    Started.serving(settings()).close();
    Files.copy(file(), copy);
    byte[] content = Files.readAllBytes(copy);
    StoredTable lost;
    try (Started started = Started.serving(settings())) {
      lost = started.table("a");
      holdWriter(started, lost);
      Files.move(copy, file(), StandardCopyOption.REPLACE_EXISTING);
      String reason = started.await(InstanceStatus.FAILED);
      assertTrue(reason.startsWith(file() + " was replaced by another file"), reason);
      while (!reason.contains("is being saved")) {
        reason = started.await(InstanceStatus.FAILED);
      }
      release.complete(null);
      reason = started.await(InstanceStatus.FAILED);
      assertTrue(reason.contains("is saved in " + folder.resolve("t.db-saved")), reason);
    }
    assertEquals(-1, Arrays.mismatch(content, Files.readAllBytes(file())), "it is not touched");
    Files.move(folder.resolve("t.db-saved"), file(), StandardCopyOption.REPLACE_EXISTING);
    try (Started started = Started.serving(settings())) {
      assertEquals(List.of(lost), started.storage().tables(Started.in(10)));
    }
  }
}
