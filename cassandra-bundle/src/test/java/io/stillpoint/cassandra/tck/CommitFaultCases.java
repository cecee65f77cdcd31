package io.stillpoint.cassandra.tck;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.cassandra.tck.FaultyNetwork.Held;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.tck.harness.Commits;
import io.stillpoint.tck.harness.ContractTest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Crashes, pauses and disconnects a writer at each step of a commit, and observes the result from a
 * second server.
 */
@Tag("DDB-11")
@Tag("DDB-12")
abstract class CommitFaultCases extends ContractTest {
  private static final EntryKey A = key("p", "a");
  private static final EntryKey B = key("q", "b");
  private static final EntryKey INDEXED = key("index", "a");

  private final FaultyNetwork network = new FaultyNetwork();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private CassandraUnderTest.OpenInstance writer;
  private StoredTable table;
  private CompletableFuture<CommitOutcome> outcome;

  @BeforeEach
  void startWriter() {
    table = createTable("Music");
    writer = ((CassandraUnderTest) backendUnderTest()).open(network);
    apply(table.at(), changes("old"));
  }

  @AfterEach
  void stopWriter() {
    writer.close();
    threads.shutdownNow();
  }

  private Change[] changes(String value) {
    return new Change[] {
      Change.put(table.id(), Spaces.ITEMS, A, Expectation.any(), text(value)),
      Change.put(table.id(), Spaces.ITEMS, B, Expectation.any(), text(value)),
      Change.put(table.id(), Spaces.FIRST_INDEX, INDEXED, Expectation.any(), text(value)).ownedBy(A)
    };
  }

  private CommitOutcome commitOn(StorageEngine server, Change... changes) {
    return Commits.commit(
        server,
        new Batch(WriteId.fresh(), List.of(table.at()), List.of(changes)),
        Deadline.after(Duration.ofSeconds(60)));
  }

  /** Starts a commit on the writer and returns its first request with the given name. */
  private Held writeUntil(String step, Change... changes) {
    CompletableFuture<Held> held = network.hold(step);
    outcome = CompletableFuture.supplyAsync(() -> commitOn(writer.storage(), changes), threads);
    return held.join();
  }

  private void crashBefore(String step) {
    writeUntil(step, changes("new"));
    writer.storage().abort();
  }

  private String indexed() {
    return read(table.at(), Spaces.FIRST_INDEX, INDEXED).value().utf8();
  }

  private void assertEverywhere(String expected) {
    assertEquals(
        List.of(expected, expected, expected),
        List.of(value(table.at(), A), value(table.at(), B), indexed()),
        "[DDB-11/faults] both items and the index entry");
  }

  private StoredTable alterOn(StorageEngine server) {
    return server.alter(
        table.id(), table.revision(), text("v2"), table.spaces(), defaultDeadline());
  }

  @Test
  void abortsUndecidedBatchOfUnresponsiveWriter() {
    Held decision = writeUntil("decide", changes("new"));
    network.disconnect();
    assertEverywhere("old");
    apply(table.at(), changes("peer"));
    assertFalse(decision.deliver().wasApplied(), "a batch cannot commit after losing a lock");
    writer.storage().abort();
    assertEverywhere("peer");
  }

  @ParameterizedTest
  @ValueSource(strings = {"apply", "publish"})
  void readerFinishesCommittedBatchOfCrashedWriter(String step) {
    crashBefore(step);
    assertInstanceOf(CommitOutcome.Unknown.class, outcome.join());
    assertEverywhere("new");
  }

  @Test
  void scanFinishesCommittedBatchOfCrashedWriter() {
    crashBefore("apply");
    Page page =
        Stages.await(
            storage()
                .range(
                    new RangeRequest(
                        table.at(),
                        Spaces.ITEMS,
                        new KeyRange.OfSpace(null, null),
                        10,
                        1_000,
                        Fetch.VALUES,
                        true),
                    defaultDeadline()));
    assertEquals(
        List.of(text("new"), text("new")), page.entries().stream().map(Entry::value).toList());
  }

  @Test
  void peerFinishesCommittedBatchThatNobodyReads() {
    crashBefore("apply");
    Deadline limit = Deadline.after(Duration.ofSeconds(60));
    while (!indexed().equals("new")) {
      assertFalse(limit.hasPassed(), "the index entry appears although no call meets the lock");
    }
    assertEverywhere("new");
  }

  @Test
  void fenceFinishesCommittedBatch() {
    crashBefore("apply");
    table = alterOn(storage());
    assertEquals("new", indexed(), "[DDB-5/fence-finishes]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"lock", "decide"})
  void fenceRejectsPausedWriter(String step) {
    // If the alter is slow, the writer must not time out and commit in a new epoch first.
    CompletableFuture<Held> raise = network.hold("raise");
    Held paused = writeUntil(step, changes("new"));
    table = alterOn(storage());
    var unused = raise.thenAcceptAsync(Held::resume, threads);
    paused.resume();
    assertInstanceOf(CommitOutcome.Stale.class, outcome.join(), "[DDB-5/paused-writer]");
    assertEverywhere("old");
  }

  @Test
  void reportsStaleRatherThanMismatchAfterPeerAltersTable() {
    alterOn(writer.storage());
    assertInstanceOf(
        CommitOutcome.Stale.class,
        commit(table.at(), Change.check(table.id(), Spaces.ITEMS, A, Expectation.absent())));
  }

  @ParameterizedTest
  @ValueSource(strings = {"lock", "decide", "apply", "publish"})
  void appliesBatchOnceAfterLostReply(String step) {
    Change[] changes = changes("new");
    changes[0] =
        Change.put(
            table.id(),
            Spaces.ITEMS,
            A,
            Expectation.unchanged(read(table.at(), Spaces.ITEMS, A)),
            text("new"));
    Held request = writeUntil(step, changes);
    request.deliver();
    request.fail();
    assertInstanceOf(CommitOutcome.Applied.class, outcome.join(), "[DDB-12/lost-reply]");
    assertEverywhere("new");
  }

  @ParameterizedTest
  @ValueSource(strings = {"lock", "decide", "apply", "publish"})
  void ignoresRequestThatArrivesAfterLaterWrite(String step) {
    Held delayed = writeUntil(step, changes("new"));
    delayed.fail();
    assertInstanceOf(CommitOutcome.Applied.class, outcome.join());
    apply(table.at(), changes("later"));
    delayed.deliver();
    assertEverywhere("later");
  }

  @Test
  void reportsUnknownIfCommitRowWasRetiredBeforeTheReply() {
    CompletableFuture<Held> raise = network.hold("raise");
    Held decision = writeUntil("decide", changes("new"));
    decision.deliver();
    assertEverywhere("new");
    CassandraUnderTest cassandra = (CassandraUnderTest) backendUnderTest();
    cassandra
        .query("SELECT server FROM KS.commits")
        .forEach(row ->
            cassandra.query("DELETE FROM KS.commits WHERE server = ? IF EXISTS", row.getUuid(0)));
    decision.fail();
    raise.join().resume();
    assertInstanceOf(CommitOutcome.Unknown.class, outcome.join(), "[DDB-12/retired]");
    assertInstanceOf(CommitOutcome.Applied.class, commitOn(writer.storage(), changes("again")));
  }

  @Test
  void pausedConsumerKeepsNewerQueueEntry() {
    apply(table.at(), Change.put(table.id(), Spaces.DIRTY, A, Expectation.any(), text("first")));
    Change consume =
        Change.delete(
            table.id(), Spaces.DIRTY, A, Expectation.unchanged(read(table.at(), Spaces.DIRTY, A)));
    Held paused = writeUntil("lock", consume);
    apply(table.at(), consume);
    apply(table.at(), Change.put(table.id(), Spaces.DIRTY, A, Expectation.any(), text("second")));
    paused.resume();
    assertInstanceOf(CommitOutcome.Applied.class, outcome.join(), "the entry was delivered twice");
    assertNotNull(read(table.at(), Spaces.DIRTY, A), "[RT-5/queue-version]");
  }

  @Test
  void writesIndexEntryBeforePublishingItem() {
    Held publish = writeUntil("publish", changes("new"));
    assertEquals("new", indexed());
    publish.resume();
  }

  @Test
  void peerCompletesAlterOfCrashedServer() {
    CompletableFuture<Held> fence = network.hold("raise");
    CompletableFuture<StoredTable> alter =
        CompletableFuture.supplyAsync(() -> alterOn(writer.storage()), threads);
    fence.join();
    writer.storage().abort();
    assertInstanceOf(
        OutcomeUnknownException.class,
        assertThrows(CompletionException.class, alter::join).getCause());
    assertEquals(
        text("v2"), storage().describe(table.id(), defaultDeadline()).orElseThrow().document());
    assertInstanceOf(CommitOutcome.Stale.class, commit(table.at(), changes("new")));
  }

  @Test
  void abortedCallDoesNotRetryUntilItsDeadline() {
    CompletableFuture<Held> fence = network.hold("raise");
    Deadline distant = Deadline.after(Duration.ofHours(1));
    CompletableFuture<StoredTable> alter =
        CompletableFuture.supplyAsync(
            () ->
                writer
                    .storage()
                    .alter(table.id(), table.revision(), text("v2"), table.spaces(), distant),
            threads);
    fence.join();
    writer.storage().abort();

    assertThrows(ExecutionException.class, () -> alter.get(30, TimeUnit.SECONDS));
  }

  @Test
  void recognizesOwnAlterAfterLostReply() {
    CompletableFuture<Held> change = network.hold("change catalog");
    CompletableFuture<StoredTable> alter =
        CompletableFuture.supplyAsync(() -> alterOn(writer.storage()), threads);
    change.join().deliver();
    change.join().fail();
    assertTrue(alter.join().revision() > table.revision());
  }

  @Test
  @Tag("DROP-3")
  void resumesDeleteOfCrashedServer() throws IOException {
    CompletableFuture<Held> drop = network.hold("raise");
    var unused =
        CompletableFuture.runAsync(
            () -> writer.storage().delete(table.at(), defaultDeadline()), threads);
    drop.join();
    writer.storage().abort();
    reopen();
    awaitDeleted();
  }

  @Test
  @Tag("DROP-3")
  void lateDeleteSparesTableWithSameId() {
    CompletableFuture<Held> drop = network.hold("delete partition");
    var unused =
        CompletableFuture.runAsync(
            () -> writer.storage().delete(table.at(), defaultDeadline()), threads);
    Held late = drop.join();
    awaitDeleted();
    assertThrows(TableInUseException.class, () -> recreateAt(1));
    table = recreateAt(100);
    apply(table.at(), changes("new"));
    late.deliver();
    assertEverywhere("new");
  }

  private void awaitDeleted() {
    Deadline limit = Deadline.after(Duration.ofSeconds(60));
    while (storage().describe(table.id(), limit).isPresent()) {
      Thread.onSpinWait();
    }
  }

  private StoredTable recreateAt(long revision) {
    return storage()
        .create(
            new NewTable(table.id(), ACCOUNT, "Music", table.spaces(), text("v1"), revision),
            defaultDeadline());
  }

  @Test
  void losesNoIncrementBetweenTwoServers() {
    apply(table.at(), changes("0"));
    CompletableFuture<Void> other =
        CompletableFuture.runAsync(() -> increment(writer.storage(), 20), threads);
    increment(storage(), 20);
    other.join();
    assertEverywhere("40");
  }

  private void increment(StorageEngine server, int times) {
    for (int done = 0; done < times; ) {
      Entry current = read(table.at(), Spaces.ITEMS, A);
      Change[] changes = changes(Integer.toString(Integer.parseInt(current.value().utf8()) + 1));
      changes[0] =
          Change.put(
              table.id(), Spaces.ITEMS, A, Expectation.unchanged(current), changes[0].value());
      CommitOutcome result = commitOn(server, changes);
      if (result instanceof CommitOutcome.Applied) {
        done++;
      } else {
        assertInstanceOf(CommitOutcome.Mismatch.class, result);
      }
    }
  }
}
