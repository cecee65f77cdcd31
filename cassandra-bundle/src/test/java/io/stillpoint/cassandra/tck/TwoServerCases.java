package io.stillpoint.cassandra.tck;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.cassandra.tck.FaultyNetwork.Held;
import io.stillpoint.support.concurrent.Wait;
import io.stillpoint.tck.harness.ContractTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Adds a second server, the writer, whose requests a test can hold back. */
abstract class TwoServerCases extends ContractTest {
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  final FaultyNetwork network = new FaultyNetwork();
  CassandraUnderTest.OpenInstance writer;
  StoredTable table;

  /** A commit of the writer that waits for the reply to a request. */
  record Paused(Held held, CompletableFuture<CommitOutcome> outcome) {}

  @BeforeEach
  void startWriter() {
    table = createTable("Music");
    writer = cassandra().open(network);
  }

  @AfterEach
  void stopWriter() {
    writer.close();
  }

  CassandraUnderTest cassandra() {
    return (CassandraUnderTest) backendUnderTest();
  }

  Change putting(EntryKey key, Expectation expectation, String value) {
    return Change.put(table.id(), Spaces.ITEMS, key, expectation, text(value));
  }

  /** Starts a commit on the writer. */
  CompletableFuture<CommitOutcome> write(Duration timeout, Change... changes) {
    Batch batch = new Batch(WriteId.fresh(), List.of(table.at()), List.of(changes));
    return writer.storage().commit(batch, Deadline.after(timeout)).toCompletableFuture();
  }

  /** Starts a commit on the writer, and holds its first request with the given name. */
  Paused writeUntil(String step, Change... changes) {
    CompletableFuture<Held> held = network.hold(step);
    CompletableFuture<CommitOutcome> outcome = write(TIMEOUT, changes);
    return new Paused(held.join(), outcome);
  }

  static void await(String state, BooleanSupplier condition) {
    Deadline limit = Deadline.after(TIMEOUT);
    while (!condition.getAsBoolean()) {
      assertFalse(limit.hasPassed(), "timed out waiting until " + state);
      Wait.pause(Duration.ofMillis(10));
    }
  }
}
