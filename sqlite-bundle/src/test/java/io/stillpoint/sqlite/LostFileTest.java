package io.stillpoint.sqlite;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StoredTable;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests detection and rescue of a deleted, truncated or replaced database file (OPS-9). */
@Tag("OPS-9")
@Tag("ci")
class LostFileTest {
  @TempDir Path folder;

  private Settings settings() {
    return Settings.file("t", file());
  }

  private Path file() {
    return folder.resolve("t.db");
  }

  private String startupError() {
    try (SqliteFixture started = SqliteFixture.start(settings())) {
      return started.await(InstanceStatus.FAILED);
    }
  }

  private List<StoredTable> tables() {
    try (SqliteFixture started = SqliteFixture.serving(settings())) {
      return started.storage().tables(SqliteFixture.inSeconds(10));
    }
  }

  @Test
  void rejectsMissingDatabaseUntilOverruled() throws Exception {
    try (SqliteFixture started = SqliteFixture.serving(settings())) {
      started.table("a");
    }
    Files.delete(file());
    String reason = startupError();
    assertTrue(reason.startsWith(file() + " is missing, but its epoch marker shows"), reason);
    assertTrue(reason.endsWith("To start empty, run recover."), reason);
    assertFalse(Files.exists(file()), "no new database may be created");

    Path log = Files.writeString(folder.resolve("t.db-wal"), "what a killed server left");
    Files.createFile(file());
    reason = startupError();
    assertTrue(reason.startsWith(file() + " is empty, but its epoch marker shows"), reason);
    assertEquals("what a killed server left", Files.readString(log));

    SqliteFixture.overrule(settings());
    assertEquals(List.of(), tables());
  }

  /** The file has pages but no schema, as when a killed server's WAL is lost. */
  @Test
  void rejectsDatabaseThatLostItsSchema() throws Exception {
    SqliteFixture.serving(settings()).close();
    Files.delete(file());
    OpenTest.run(file(), "PRAGMA journal_mode=WAL");
    assertTrue(Files.size(file()) > 0);
    String reason = startupError();
    assertTrue(reason.startsWith(file() + " is empty, but its epoch marker shows"), reason);
  }

  @Test
  void rescuesFileDeletedWhileOpen() throws Exception {
    List<StoredTable> acknowledged = new ArrayList<>();
    Path saved = folder.resolve("t.db-saved");
    try (SqliteFixture started = SqliteFixture.serving(settings())) {
      acknowledged.add(started.table("a"));
      Files.delete(file());
      assertThrows(
          StorageException.class,
          () -> {
            for (int i = 0; ; i++) {
              acknowledged.add(started.table("b" + i));
            }
          });
      String first = started.await(InstanceStatus.FAILED);
      assertTrue(first.endsWith("is being saved; do not stop the server."), first);
      String reason = started.await(InstanceStatus.FAILED);
      assertTrue(reason.startsWith(file() + " was deleted while it was open"), reason);
      assertTrue(reason.contains("is saved in " + saved), reason);
      assertThrows(TransientException.class, () -> started.table("c"));
    }
    String reason = startupError();
    assertTrue(reason.contains("restore it (a server saved it in " + saved + ")"), reason);
    Files.move(saved, file());
    assertTrue(tables().containsAll(acknowledged));
  }

  /** In particular, the old database's WAL must not be applied to the replacement. */
  @Test
  void keepsBothFilesWhenReplacedWhileOpen() throws Exception {
    Path copy = folder.resolve("copy.db");
    StoredTable old;
    try (SqliteFixture started = SqliteFixture.serving(settings())) {
      old = started.table("a");
    }
    Files.copy(file(), copy);
    byte[] content = Files.readAllBytes(copy);
    StoredTable lost;
    try (SqliteFixture started = SqliteFixture.serving(settings())) {
      lost = started.table("b");
      Files.move(copy, file(), StandardCopyOption.REPLACE_EXISTING);
      String reason = started.await(InstanceStatus.FAILED);
      assertTrue(reason.startsWith(file() + " was replaced by another file"), reason);
    }
    assertEquals(-1, java.util.Arrays.mismatch(content, Files.readAllBytes(file())));
    assertEquals(List.of(old), tables());
    Files.move(folder.resolve("t.db-saved"), file(), StandardCopyOption.REPLACE_EXISTING);
    assertEquals(List.of(old, lost), tables());
  }

  /** Rescuing a large database can take longer than the close timeout. */
  @Test
  void closeWaitsForRescue() throws Exception {
    CompletableFuture<Void> serving = new CompletableFuture<>();
    CompletableFuture<Void> saving = new CompletableFuture<>();
    CompletableFuture<Void> resume = new CompletableFuture<>();
    SqliteInstance instance =
        SqliteInstance.start(
            settings(),
            (status, reason) -> {
              if (status == InstanceStatus.SERVING) {
                serving.complete(null);
              } else if (reason.contains("is being saved")) {
                saving.complete(null);
                resume.join();
              }
            });
    Thread stop = new Thread(() -> instance.close(Duration.ofMillis(1)));
    try {
      serving.get(20, TimeUnit.SECONDS);
      Files.delete(file());
      saving.get(20, TimeUnit.SECONDS);
      stop.start();
      Deadline deadline = SqliteFixture.inSeconds(20);
      // WAITING means no timeout; with one, the state would be TIMED_WAITING.
      while (stop.getState() != Thread.State.WAITING) {
        assertTrue(stop.isAlive(), "the stop did not wait");
        assertFalse(deadline.hasPassed(), "waited 20 s for the stop to wait");
        Thread.onSpinWait();
      }
    } finally {
      resume.complete(null);
      instance.close();
    }
    assertTrue(Files.exists(folder.resolve("t.db-saved")));
  }

  /** The instance stops before the periodic file check runs. */
  @Test
  void rescuesFileDeletedJustBeforeClose() throws Exception {
    StoredTable table;
    try (SqliteFixture started = SqliteFixture.serving(settings())) {
      table = started.table("a");
      Files.delete(file());
    }
    assertFalse(Files.exists(file()));
    Files.move(folder.resolve("t.db-saved"), file());
    assertEquals(List.of(table), tables());
  }

  @Test
  void failsWhenFileIsTruncated() throws Exception {
    SqliteFixture.serving(settings()).close();
    try (SqliteFixture started = SqliteFixture.serving(settings());
        RandomAccessFile open = new RandomAccessFile(file().toFile(), "rw")) {
      open.setLength(open.length() / 2);
      String first = started.await(InstanceStatus.FAILED);
      assertTrue(first.startsWith(file() + " was truncated while it was open"), first);
      String reason = started.await(InstanceStatus.FAILED);
      assertTrue(reason.endsWith("and restore the database from a backup."), reason);
    }
    assertFalse(Files.exists(folder.resolve("t.db-saved")));
  }

  /** VACUUM also shrinks the file, but restoring a backup would needlessly lose writes. */
  @Test
  void rescuesFileAfterExternalVacuum() throws Exception {
    Path saved = folder.resolve("t.db-saved");
    SqliteFixture.serving(settings()).close();
    OpenTest.run(
        file(), "CREATE TABLE filler AS SELECT zeroblob(1000000) AS x", "DROP TABLE filler");
    StoredTable before;
    try (SqliteFixture started = SqliteFixture.serving(settings())) {
      before = started.table("a");
      OpenTest.run(file(), "VACUUM", "PRAGMA wal_checkpoint");
      String first = started.await(InstanceStatus.FAILED);
      assertTrue(first.endsWith("do not stop the server."), first);
      String reason = started.await(InstanceStatus.FAILED);
      assertTrue(reason.contains("is saved in " + saved), reason);
    }
    assertFalse(
        Files.exists(folder.resolve("t.db-wal")), "a leftover WAL would corrupt a restored file");
    assertEquals(List.of(before), tables());
    Files.move(saved, file(), StandardCopyOption.REPLACE_EXISTING);
    assertEquals(List.of(before), tables());
  }

  /** Simulates a full disk with a name that is too long once the rescue suffix is added. */
  @Test
  void advisesRestartWhenVacuumedFileCannotBeSaved() throws Exception {
    Settings settings = Settings.file("t", folder.resolve("t".repeat(215)));
    SqliteFixture.serving(settings).close();
    OpenTest.run(
        settings.path(), "CREATE TABLE filler AS SELECT zeroblob(1000000)", "DROP TABLE filler");
    StoredTable table;
    try (SqliteFixture started = SqliteFixture.serving(settings)) {
      table = started.table("a");
      OpenTest.run(settings.path(), "VACUUM", "PRAGMA wal_checkpoint");
      started.await(InstanceStatus.FAILED);
      String reason = started.await(InstanceStatus.FAILED);
      assertTrue(reason.contains("cannot be saved"), reason);
      assertTrue(reason.contains("restart the server;"), reason);
    }
    try (SqliteFixture started = SqliteFixture.serving(settings)) {
      assertEquals(List.of(table), started.storage().tables(SqliteFixture.inSeconds(10)));
    }
  }

  @Test
  void recoversFromDeletedWal() throws Exception {
    StoredTable table;
    try (SqliteFixture started = SqliteFixture.serving(settings())) {
      table = started.table("a");
      Files.delete(folder.resolve("t.db-wal"));
      started.await(InstanceStatus.FAILED);
      started.await(InstanceStatus.SERVING);
      assertEquals(List.of(table), started.storage().tables(SqliteFixture.inSeconds(10)));
    }
    assertEquals(List.of(table), tables());
  }
}
