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
import io.stillpoint.tck.snapshot.ContractAssertions;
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

/** Keys that a writer keeps others from, or the declared absence of that. */
@Tag("DDB-4")
public abstract class LockContract extends ContractTest {
  private static final EntryKey THERE = key("p", "there");
  private static final EntryKey ABSENT = key("p", "absent");

  /** Long enough for a commit that nobody holds back. */
  private static final Duration UNDISTURBED = Duration.ofMillis(300);

  private StoredTable table;

  @BeforeEach
  void createTable() {
    table = createTable("Music");
    put(table.at(), THERE, "old");
  }

  /** Both keys, for longer than a slow machine needs; where the backend cannot, the test ends. */
  private KeyLock lock() {
    Optional<KeyLock> held =
        storage()
            .lock(
                List.of(table.at()),
                List.of(
                    new ReadKey(table.id(), Spaces.ITEMS, THERE),
                    new ReadKey(table.id(), Spaces.ITEMS, ABSENT)),
                Deadline.after(Duration.ofSeconds(20)));
    assertEquals(
        backendUnderTest().locksKeys(),
        held.isPresent(),
        "[DDB-4/lock-declared] a backend locks keys, or answers that it cannot, as it declares");
    requireObservable(held.isPresent(), "keys that are held, since the backend holds none");
    return held.orElseThrow();
  }

  private CompletableFuture<CommitOutcome> putByAnother(EntryKey key) {
    return CompletableFuture.supplyAsync(
        () ->
            commit(
                table.at(),
                Change.put(table.id(), Spaces.ITEMS, key, Expectation.any(), text("theirs"))));
  }

  private static void requireWaits(CompletableFuture<CommitOutcome> other, EntryKey key)
      throws Exception {
    try {
      CommitOutcome outcome = other.get(UNDISTURBED.toMillis(), TimeUnit.MILLISECONDS);
      throw ContractAssertions.broken(
          "DDB-4/locked", "nobody else changes a key that is held", outcome + " for " + key, null);
    } catch (TimeoutException e) {
      // It waits.
    }
  }

  @Test
  void nobodyElseChangesKeysThatAreHeld() throws Exception {
    for (EntryKey key : List.of(THERE, ABSENT)) {
      CompletableFuture<CommitOutcome> other;
      try (KeyLock held = lock()) {
        Entry there = read(table.at(), Spaces.ITEMS, THERE);
        Entry absent = read(table.at(), Spaces.ITEMS, ABSENT);
        assertEquals(
            Arrays.asList(there, absent),
            held.entries(),
            "[DDB-4/lock-read] the keys' entries are what is there");
        other = putByAnother(key);
        requireWaits(other, key);
        Change ours =
            Change.put(
                table.id(),
                Spaces.ITEMS,
                key,
                Expectation.unchanged(key.equals(THERE) ? there : absent),
                text("ours"));
        assertInstanceOf(
            CommitOutcome.Applied.class,
            held.commit(new Batch(WriteId.fresh(), List.of(table.at()), List.of(ours))),
            "[DDB-4/lock-commit] whoever holds a key is not overtaken");
      }
      assertInstanceOf(CommitOutcome.Applied.class, other.get(20, TimeUnit.SECONDS));
      assertEquals("theirs", value(table.at(), key), "the one that waited was later");
    }
  }

  @Test
  void keysAreLetGoOfWithoutACommit() throws Exception {
    try (KeyLock held = lock()) {
      assertFalse(held.entries().isEmpty());
    }
    assertInstanceOf(CommitOutcome.Applied.class, putByAnother(THERE).get(20, TimeUnit.SECONDS));
  }
}
