package io.stillpoint.tck.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.LimitExceededException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.KeyLock;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.cassandra.tck.CassandraUnderTest;
import io.stillpoint.fixtures.cassandra.CassandraTestServer;
import io.stillpoint.mongodb.tck.MongoUnderTest;
import io.stillpoint.postgres.tck.PostgresUnderTest;
import io.stillpoint.sqlite.tck.SqliteUnderTest;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.harness.Commits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Asks each backend for more entries than fit the heap of a child process. The engine makes such a
 * call if another server has enlarged the items since the engine measured them.
 */
@Tag("NET-3")
@Tag("slow")
class OversizedResultsTest {
  private static final int ENTRIES = 64;
  private static final int ENTRIES_THAT_FIT = 10;
  private static final int VALUE_BYTES = 2_400_000;

  enum Backend {
    SQLITE,
    POSTGRES,
    MONGODB,
    CASSANDRA;

    BackendUnderTest create() throws IOException {
      return switch (this) {
        case SQLITE -> SqliteUnderTest.file();
        case POSTGRES -> PostgresUnderTest.shared();
        case MONGODB -> new MongoUnderTest();
        case CASSANDRA -> new CassandraUnderTest(CassandraTestServer.newKeyspace());
      };
    }
  }

  @ParameterizedTest
  @EnumSource
  void refusesCallsWhoseResultsWouldFillTheHeap(Backend backend, @TempDir Path folder)
      throws Exception {
    Path log = folder.resolve("child.log");
    Process child =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:+ExitOnOutOfMemoryError",
                "-cp",
                System.getProperty("java.class.path"),
                OversizedResultsTest.class.getName(),
                backend.name())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      assertTrue(child.waitFor(5, TimeUnit.MINUTES), "the child process ends");
      assertEquals(0, child.exitValue(), Files.readString(log));
    } finally {
      child.destroy();
    }
  }

  public static void main(String[] arguments) {
    try (BackendUnderTest backend = Backend.valueOf(arguments[0]).create();
        BackendUnderTest.Instance instance = backend.open()) {
      LargeTable.create(instance.storage()).checkLimits();
    } catch (Exception | AssertionError e) {
      e.printStackTrace();
      System.exit(1);
    }
    System.exit(0);
  }

  private record LargeTable(StorageEngine storage, TableRevision at) {
    static LargeTable create(StorageEngine storage) {
      var request =
          new NewTable(TableId.random(), "000000000000", "Large", Spaces.FIXED, Bytes.utf8("v1"));
      var table = new LargeTable(storage, storage.create(request, deadline()).at());
      for (ReadKey key : table.keys(ENTRIES)) {
        table.put(List.of(key), Expectation.any(), Bytes.wrap(new byte[VALUE_BYTES]));
      }
      return table;
    }

    void checkLimits() {
      assertThrows(LimitExceededException.class, () -> conflict(ENTRIES));
      assertThrows(LimitExceededException.class, () -> read(ENTRIES));
      if (lock(1)) {
        assertThrows(LimitExceededException.class, () -> lock(ENTRIES));
      }

      // The refused calls have changed nothing, and have left no locks.
      assertEquals(VALUE_BYTES, read(ENTRIES_THAT_FIT).get(0).value().length());
      assertInstanceOf(CommitOutcome.Mismatch.class, conflict(ENTRIES_THAT_FIT));
      assertInstanceOf(
          CommitOutcome.Applied.class, put(keys(ENTRIES), Expectation.any(), Bytes.utf8("small")));
    }

    private CommitOutcome conflict(int count) {
      return put(keys(count), Expectation.absent(), Bytes.utf8("small"));
    }

    private List<Entry> read(int count) {
      return Stages.await(storage.read(List.of(at), keys(count), true, deadline()));
    }

    /** Returns false if the backend has no locks. */
    private boolean lock(int count) {
      try (KeyLock lock = storage.lock(List.of(at), keys(count), deadline()).orElse(null)) {
        return lock != null;
      }
    }

    private CommitOutcome put(List<ReadKey> keys, Expectation expectation, Bytes value) {
      List<Change> puts =
          keys.stream()
              .map(key -> Change.put(key.table(), key.space(), key.key(), expectation, value))
              .toList();
      return Commits.commit(storage, new Batch(WriteId.fresh(), List.of(at), puts), deadline());
    }

    private List<ReadKey> keys(int count) {
      return IntStream.range(0, count)
          .mapToObj(number -> new EntryKey(Bytes.utf8("p" + number), Bytes.EMPTY))
          .map(key -> new ReadKey(at.table(), Spaces.ITEMS, key))
          .toList();
    }

    private static Deadline deadline() {
      return Deadline.after(Duration.ofMinutes(1));
    }
  }
}
