package io.stillpoint.tck.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.KeyLock;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.tck.harness.ContractAssertions;
import io.stillpoint.tck.harness.ContractTest;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Verifies key locks, or that a backend without them reports so. */
@Tag("DDB-4")
public abstract class LockContract extends ContractTest {
  private static final EntryKey PRESENT = key("p", "there");
  private static final EntryKey ABSENT = key("p", "absent");

  private static final long MIN_BLOCKED_MILLIS = 300;
  private static final long MAX_BLOCKED_MILLIS = 2_000;

  private StoredTable table;

  @BeforeEach
  void createTable() {
    table = createTable("Music");
    put(table.at(), PRESENT, "old");
  }

  /** Locks both keys with a generous deadline. Skips the test if the backend has no key locks. */
  private KeyLock lock() {
    Optional<KeyLock> held =
        storage()
            .lock(
                List.of(table.at()),
                List.of(
                    new ReadKey(table.id(), Spaces.ITEMS, PRESENT),
                    new ReadKey(table.id(), Spaces.ITEMS, ABSENT)),
                Deadline.after(Duration.ofSeconds(20)));
    assertEquals(
        backendUnderTest().locksKeys(),
        held.isPresent(),
        "[DDB-4/lock-declared] lock support matches BackendUnderTest.locksKeys()");
    requireObservable(held.isPresent(), "key locks, which the backend does not support");
    return held.orElseThrow();
  }

  private CompletableFuture<CommitOutcome> putConcurrently(EntryKey key) {
    return CompletableFuture.supplyAsync(() ->
        commit(
            table.at(),
            Change.put(table.id(), Spaces.ITEMS, key, Expectation.any(), text("theirs"))));
  }

  /** Returns a time in which a commit would finish, here and now, if nothing blocked it. */
  private long unblockedMillis() {
    long start = System.nanoTime();
    assertInstanceOf(CommitOutcome.Applied.class, putConcurrently(key("free", "")).join());
    long millis = 4 * TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
    work().count("waits that an unblocked commit would not outlast", millis <= MAX_BLOCKED_MILLIS);
    return Math.clamp(millis, MIN_BLOCKED_MILLIS, MAX_BLOCKED_MILLIS);
  }

  private static void requireBlocked(
      CompletableFuture<CommitOutcome> other, EntryKey key, long millis) throws Exception {
    try {
      CommitOutcome outcome = other.get(millis, TimeUnit.MILLISECONDS);
      throw ContractAssertions.violation(
          "DDB-4/locked",
          "another writer cannot change a locked key",
          outcome + " for " + key,
          null);
    } catch (TimeoutException e) {
      // Expected: the other writer is blocked.
    }
  }

  @Test
  void blocksOtherWritersOnLockedKeys() throws Exception {
    for (EntryKey key : List.of(PRESENT, ABSENT)) {
      long millis = unblockedMillis();
      CompletableFuture<CommitOutcome> other;
      try (KeyLock held = lock()) {
        Entry present = read(table.at(), Spaces.ITEMS, PRESENT);
        Entry absent = read(table.at(), Spaces.ITEMS, ABSENT);
        assertEquals(
            Arrays.asList(present, absent),
            held.entries(),
            "[DDB-4/lock-read] the lock returns the current entries");
        other = putConcurrently(key);
        requireBlocked(other, key, millis);
        Change ours =
            Change.put(
                table.id(),
                Spaces.ITEMS,
                key,
                Expectation.unchanged(key.equals(PRESENT) ? present : absent),
                text("ours"));
        assertInstanceOf(
            CommitOutcome.Applied.class,
            held.commit(new Batch(WriteId.fresh(), List.of(table.at()), List.of(ours))),
            "[DDB-4/lock-commit] the lock holder commits first");
      }
      assertInstanceOf(CommitOutcome.Applied.class, other.get(20, TimeUnit.SECONDS));
      assertEquals("theirs", value(table.at(), key), "the blocked writer commits last");
    }
  }

  @Test
  void releasesKeysOnClose() throws Exception {
    try (KeyLock held = lock()) {
      assertFalse(held.entries().isEmpty());
    }
    assertInstanceOf(
        CommitOutcome.Applied.class, putConcurrently(PRESENT).get(20, TimeUnit.SECONDS));
  }
}
