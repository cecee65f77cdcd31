package io.stillpoint.sqlite.coordination;

import static io.stillpoint.sqlite.SqliteFixture.inSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.Intents;
import io.stillpoint.api.coordination.VersionedKeyValueStore;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.sqlite.Settings;
import io.stillpoint.sqlite.SqliteFixture;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.sqlite.jdbc4.JDBC4Connection;

class CoordinationTest {
  private static final int WRITERS = 8;
  private static final int ROUNDS = 20;

  @TempDir Path folder;
  private SqliteFixture started;
  private VersionedKeyValueStore revisions;
  private Intents intents;

  @BeforeEach
  void start() {
    started = SqliteFixture.serving(Settings.file("t", folder.resolve("t.db")));
    revisions = started.instance.coordination().keyValues();
    intents = started.instance.coordination().intents();
  }

  @AfterEach
  void close() {
    started.close();
  }

  /** Races threads instead of processes, because only one process can open the file. */
  @Test
  @Tag("COORD-1")
  void recordsOneWinnerPerConcurrentUpdate() throws Exception {
    revisions.create("c", "k", Bytes.utf8("0"), inSeconds(10));
    Set<Long> recorded = new HashSet<>();
    CyclicBarrier barrier = new CyclicBarrier(WRITERS);
    for (int round = 0; round < ROUNDS; round++) {
      VersionedRow read = revisions.get("c", "k", inSeconds(10)).orElseThrow();
      List<Callable<Long>> writers = new ArrayList<>();
      for (int i = 0; i < WRITERS; i++) {
        Bytes value = Bytes.utf8(round + "/" + i);
        writers.add(() -> {
          barrier.await(20, TimeUnit.SECONDS);
          try {
            return revisions.update("c", "k", read.revision(), value, inSeconds(20)).revision();
          } catch (StaleRevisionException e) {
            return 0L;
          }
        });
      }
      int wins = 0;
      for (long revision : run(writers)) {
        if (revision != 0) {
          wins++;
          assertTrue(recorded.add(revision), "revision " + revision + " was recorded twice");
        }
      }
      assertEquals(1, wins);
    }
    assertEquals(ROUNDS, recorded.size());
    started.close();
    try (var reader = openDirectly();
        var rows =
            reader
                .createStatement()
                .executeQuery("SELECT count(*), count(DISTINCT revision) FROM revision_ledger")) {
      assertTrue(rows.next());
      assertEquals(ROUNDS + 1, rows.getInt(1));
      assertEquals(ROUNDS + 1, rows.getInt(2));
    }
  }

  private java.sql.Connection openDirectly() throws Exception {
    String file = folder.resolve("t.db").toString();
    return new JDBC4Connection("jdbc:sqlite:" + file, file, new java.util.Properties());
  }

  private static <T> List<T> run(List<Callable<T>> tasks) throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(tasks.size());
    try {
      List<T> results = new ArrayList<>();
      for (Future<T> future : threads.invokeAll(tasks, 30, TimeUnit.SECONDS)) {
        results.add(future.get());
      }
      return results;
    } finally {
      threads.shutdownNow();
    }
  }

  @Test
  @Tag("COORD-1")
  void neverReusesRevisionAfterDeleteAndRestart() {
    VersionedRow first = revisions.create("c", "k", Bytes.utf8("1"), inSeconds(10));
    assertThrows(
        StaleRevisionException.class,
        () -> revisions.create("c", "k", Bytes.utf8("1"), inSeconds(10)));
    revisions.delete("c", "k", first.revision(), inSeconds(10));
    assertEquals(
        0,
        assertThrows(
                StaleRevisionException.class,
                () -> revisions.update("c", "k", first.revision(), Bytes.EMPTY, inSeconds(10)))
            .currentRevision());
    started.close();
    start();
    VersionedRow second = revisions.create("c", "k", Bytes.EMPTY, inSeconds(10));
    assertTrue(second.revision() > first.revision() + 1);
    assertEquals(second, revisions.get("c", "k", inSeconds(10)).orElseThrow());
  }

  /** The schema enforces the rule independently of the application's check. */
  @Test
  @Tag("COORD-3")
  void indexRejectsSecondActiveIntent() throws Exception {
    intents.begin("a", "scope", "kind", Bytes.EMPTY, inSeconds(10));
    started.close();
    try (var writer = openDirectly();
        var statement = writer.createStatement()) {
      String second =
          "INSERT INTO intents (key, scope, kind, payload, active, result)"
              + " VALUES ('b', 'scope', 'kind', x'', 1, x'')";
      assertThrows(java.sql.SQLException.class, () -> statement.execute(second));
      statement.execute("DROP INDEX one_active_intent");
      statement.execute(second);
    }
  }
}
