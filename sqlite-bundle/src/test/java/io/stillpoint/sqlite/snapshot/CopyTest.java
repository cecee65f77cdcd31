package io.stillpoint.sqlite.snapshot;

import static io.stillpoint.sqlite.snapshot.TestTables.ACCOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.error.LimitExceededException;
import io.stillpoint.api.error.SnapshotExpiredException;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.sqlite.Settings;
import io.stillpoint.sqlite.SqliteFixture;
import java.io.InterruptedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests online copies of a file database. */
@Tag("LITE-5")
@Timeout(120)
@Tag("ci")
class CopyTest {
  @TempDir Path folder;
  private final ExecutorService threads = Executors.newCachedThreadPool();

  @AfterEach
  void endThreads() {
    threads.shutdownNow();
  }

  private SqliteFixture start(String name) {
    return SqliteFixture.serving(Settings.file("t", folder.resolve(name)));
  }

  private List<String> names() throws Exception {
    try (var files = Files.list(folder)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  @Test
  void copiesConsistentlyDuringWrites() throws Exception {
    AtomicBoolean stop = new AtomicBoolean();
    try (SqliteFixture started = start("t.db")) {
      StoredTable table = TestTables.active(started, "a");
      TestTables.load(started, table, 20_000, 400);
      CountDownLatch writing = new CountDownLatch(1);
      Future<Integer> writer =
          threads.submit(() -> {
            int round = 0;
            while (!stop.get()) {
              round++;
              // These two items have equal lengths in any consistent copy.
              TestTables.commit(
                  started,
                  table,
                  TestTables.put(table, 1, 500 + round),
                  TestTables.put(table, 19_999, 500 + round));
              writing.countDown();
            }
            return round;
          });
      assertTrue(writing.await(10, TimeUnit.SECONDS), "the writer wrote");
      List<Long> progress = new ArrayList<>();
      long size =
          started.instance.copies().copyTo(folder.resolve("copy.db"), bytes -> progress.add(bytes));
      stop.set(true);
      assertTrue(writer.get(10, TimeUnit.SECONDS) > 1);
      assertEquals(Files.size(folder.resolve("copy.db")), size);
      assertFalse(progress.isEmpty());
      assertEquals(4, started.storage().limits().freeSlots());
      assertEquals(
          "rw-------",
          PosixFilePermissions.toString(Files.getPosixFilePermissions(folder.resolve("copy.db"))));
    }
    try (var connection = DriverManager.getConnection("jdbc:sqlite:" + folder.resolve("copy.db"));
        Statement statement = connection.createStatement();
        var rows = statement.executeQuery("PRAGMA integrity_check")) {
      rows.next();
      assertEquals("ok", rows.getString(1));
    }
    try (SqliteFixture copy = start("copy.db");
        TableSnapshot snapshot =
            copy.instance
                .snapshots()
                .openTableSnapshot(ACCOUNT, "a", Deadline.after(Duration.ofSeconds(30)))) {
      List<Entry> entries = TestTables.drain(snapshot.items());
      assertEquals(20_000, TestTables.lengths(entries).size());
      List<Integer> pair =
          entries.stream()
              .filter(
                  e -> e.key().equals(TestTables.key(1)) || e.key().equals(TestTables.key(19_999)))
              .map(e -> e.value().length())
              .toList();
      assertEquals(pair.get(0), pair.get(1), "two items that are always written together");
    }
  }

  @Test
  @Tag("LITE-3")
  void sharesSlotsWithSnapshots() throws Exception {
    Settings one = new Settings("t", folder.resolve("t.db"), java.time.Duration.ZERO, 64, 2, 1);
    try (SqliteFixture started = SqliteFixture.serving(one)) {
      StoredTable table = TestTables.active(started, "a");
      TestTables.load(started, table, 20_000, 400);
      CountDownLatch copying = new CountDownLatch(1);
      CountDownLatch resume = new CountDownLatch(1);
      Future<Long> copy =
          threads.submit(() ->
              started
                  .instance
                  .copies()
                  .copyTo(
                      folder.resolve("copy.db"),
                      bytes -> {
                        copying.countDown();
                        await(resume);
                      }));
      assertTrue(copying.await(10, TimeUnit.SECONDS), "the copy reports progress");
      LimitExceededException refused =
          assertThrows(
              LimitExceededException.class,
              () ->
                  started
                      .instance
                      .snapshots()
                      .openTableSnapshot(ACCOUNT, "a", Deadline.after(Duration.ofSeconds(30))));
      assertTrue(
          refused.getMessage().contains("the only slot is taken: 1 online copy"),
          refused.getMessage());
      resume.countDown();
      copy.get(30, TimeUnit.SECONDS);
      try (TableSnapshot snapshot =
          started
              .instance
              .snapshots()
              .openTableSnapshot(ACCOUNT, "a", Deadline.after(Duration.ofSeconds(30)))) {
        refused =
            assertThrows(
                LimitExceededException.class,
                () -> started.instance.copies().copyTo(folder.resolve("other.db"), bytes -> {}));
        assertTrue(refused.getMessage().contains("1 snapshot."), refused.getMessage());
        assertTrue(snapshot.keyOrdered());
      }
      assertEquals(
          List.of("copy.db", "t.db", "t.db-epoch", "t.db-shm", "t.db-wal", "t.db.lock"), names());
    }
  }

  private static void await(CountDownLatch latch) {
    try {
      assertTrue(latch.await(30, TimeUnit.SECONDS), "the test releases the copy");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void failedCopyRemovesFileAndReleasesSlot() throws Exception {
    SqliteFixture started = start("t.db");
    StoredTable table = TestTables.active(started, "a");
    TestTables.load(started, table, 20_000, 400);
    Path existing = Files.createFile(folder.resolve("there.db"));
    assertThrows(
        FileAlreadyExistsException.class,
        () -> started.instance.copies().copyTo(existing, bytes -> {}));
    Path taken = folder.resolve("taken.db");
    assertThrows(
        FileAlreadyExistsException.class,
        () ->
            started
                .instance
                .copies()
                .copyTo(taken, bytes -> existing.toFile().renameTo(taken.toFile())),
        "another file appeared at the target during the copy");
    assertEquals(0, Files.size(taken));
    assertThrows(
        NoSuchFileException.class,
        () -> started.instance.copies().copyTo(folder.resolve("no/copy.db"), bytes -> {}));
    assertThrows(
        InterruptedIOException.class,
        () ->
            started
                .instance
                .copies()
                .copyTo(folder.resolve("copy.db"), bytes -> Thread.currentThread().interrupt()));
    assertTrue(Thread.interrupted());
    assertEquals(4, started.storage().limits().freeSlots());
    CountDownLatch copying = new CountDownLatch(1);
    Future<Long> copy =
        threads.submit(() ->
            started
                .instance
                .copies()
                .copyTo(
                    folder.resolve("copy.db"),
                    bytes -> {
                      copying.countDown();
                      started.storage().abort();
                    }));
    assertTrue(copying.await(10, TimeUnit.SECONDS), "the copy reports progress");
    ExecutionException ended =
        assertThrows(ExecutionException.class, () -> copy.get(10, TimeUnit.SECONDS));
    assertEquals(SnapshotExpiredException.class, ended.getCause().getClass());
    assertEquals(4, started.storage().limits().freeSlots());
    started.close();
    assertEquals(List.of("t.db", "t.db-epoch", "t.db.lock", "taken.db"), names());
  }
}
