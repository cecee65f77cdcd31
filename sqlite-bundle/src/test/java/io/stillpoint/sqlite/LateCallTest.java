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
 * Tests closing an instance while an uninterruptible call, such as a slow sync, is inside SQLite.
 * The connection must stay open until the call returns.
 */
@Timeout(60)
@Tag("ci")
class LateCallTest {
  /** Longer than the instance's internal shutdown timeouts. */
  private static final Duration CLOSE_TIMEOUT = Duration.ofMillis(2_500);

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

  /** Blocks uninterruptibly, like a sync. */
  private void hold() {
    held.countDown();
    release.join();
  }

  /** Blocks the writer thread inside a commit's dependent action. */
  private void holdWriter(SqliteFixture started, StoredTable table) {
    Thread test = Thread.currentThread();
    Batch batch =
        new Batch(
            WriteId.fresh(),
            List.of(table.at()),
            List.of(
                Change.put(
                    table.id(),
                    Spaces.ITEMS,
                    SqliteFixture.key("a"),
                    Expectation.any(),
                    SqliteFixture.value(SqliteFixture.key("a"), 10))));
    // Retry if the commit finished before the action was attached, which runs it on this thread.
    while (held.getCount() > 0) {
      CompletableFuture<Void> after =
          started
              .storage()
              .commit(batch, SqliteFixture.inSeconds(10))
              .thenRun(() -> {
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

  private void assertSuccessorServesAfterRelease(SqliteFixture closing) {
    closing.instance.close(CLOSE_TIMEOUT);
    try (SqliteFixture successor = SqliteFixture.start(settings())) {
      String reason = successor.await(InstanceStatus.FAILED);
      assertTrue(reason.contains("is in use by another instance"), reason);
      release.complete(null);
      successor.await(InstanceStatus.SERVING);
    }
  }

  @Test
  @Tag("RT-3")
  void releasesFileAfterBlockedWriteReturns() {
    SqliteFixture started = SqliteFixture.serving(settings());
    holdWriter(started, started.table("a"));
    assertSuccessorServesAfterRelease(started);
  }

  @Test
  @Tag("RT-3")
  void releasesFileAfterBlockedCopyReturns() throws Exception {
    SqliteFixture.serving(settings()).close();
    OpenTest.run(
        file(),
        "CREATE TABLE filler AS WITH RECURSIVE n(i) AS"
            + " (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 20000) SELECT i FROM n");
    SqliteFixture started = SqliteFixture.serving(settings());
    Thread copy =
        new Thread(() -> {
          try {
            started.instance.copies().copyTo(folder.resolve("copy.db"), bytes -> hold());
          } catch (java.io.IOException | RuntimeException e) {
            // Expected: closing the instance aborts the copy.
          }
        });
    copy.start();
    assertTrue(held.await(10, TimeUnit.SECONDS), "the copy reports progress");
    assertSuccessorServesAfterRelease(started);
    copy.join();
    assertFalse(Files.exists(folder.resolve("copy.db")), "an aborted copy must leave no file");
  }

  @Test
  @Tag("OPS-9")
  void rescuesReplacedFileAfterBlockedWriteReturns() throws Exception {
    Path copy = folder.resolve("copy.db");
    SqliteFixture.serving(settings()).close();
    Files.copy(file(), copy);
    byte[] content = Files.readAllBytes(copy);
    StoredTable lost;
    try (SqliteFixture started = SqliteFixture.serving(settings())) {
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
    assertEquals(
        -1,
        Arrays.mismatch(content, Files.readAllBytes(file())),
        "the replacement must be unchanged");
    Files.move(folder.resolve("t.db-saved"), file(), StandardCopyOption.REPLACE_EXISTING);
    try (SqliteFixture started = SqliteFixture.serving(settings())) {
      assertEquals(List.of(lost), started.storage().tables(SqliteFixture.inSeconds(10)));
    }
  }
}
