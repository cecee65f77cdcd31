package io.stillpoint.tck.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.tck.harness.ContractTest;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Verifies blocking and asynchronous reads by key. */
@Tag("DDB-2")
public abstract class ReadContract extends ContractTest {
  @Test
  void returnsEntriesInRequestOrder() {
    StoredTable table = createTable("Music");
    StoredTable other = createTable("Other");
    put(table.at(), key("p", "b"), "b");
    put(table.at(), key("p", "a"), "a");
    put(other.at(), key("p", "a"), "other");
    List<Entry> entries =
        storage()
            .read(
                List.of(table.at(), other.at()),
                List.of(
                    new ReadKey(table.id(), Spaces.ITEMS, key("p", "b")),
                    new ReadKey(other.id(), Spaces.ITEMS, key("p", "a")),
                    new ReadKey(table.id(), Spaces.ITEMS, key("p", "none")),
                    new ReadKey(table.id(), Spaces.ITEMS, key("p", "a"))),
                true,
                defaultDeadline());
    assertEquals(
        Arrays.asList("b", "other", null, "a"),
        entries.stream().map(e -> e == null ? null : e.value().utf8()).toList());
  }

  @Test
  void distinguishesPartitionFromSortBytes() {
    StoredTable table = createTable("Music");
    EntryKey one = new EntryKey(Bytes.wrap(new byte[] {'a', 0}), Bytes.wrap(new byte[] {'b'}));
    EntryKey two = new EntryKey(Bytes.wrap(new byte[] {'a'}), Bytes.wrap(new byte[] {0, 'b'}));
    put(table.at(), one, "one");
    put(table.at(), two, "two");
    assertEquals("one", value(table.at(), one));
    assertEquals("two", value(table.at(), two));
    assertNull(value(table.at(), new EntryKey(Bytes.utf8("a"), Bytes.EMPTY)));
  }

  @Test
  void rejectsReadWithStaleRevision() {
    StoredTable table = createTable("Music");
    put(table.at(), key("p", "a"), "a");
    StoredTable altered =
        storage()
            .alter(table.id(), table.revision(), text("v2"), table.spaces(), defaultDeadline());
    StaleRevisionException thrown =
        assertThrows(
            StaleRevisionException.class,
            () -> value(table.at(), key("p", "a")),
            "[DDB-5/read-fence] a read with an old revision is rejected");
    assertEquals(altered.revision(), thrown.currentRevision());
    assertEquals("a", value(altered.at(), key("p", "a")));
  }

  @Test
  void reportsUnknownTableAsStale() {
    TableRevision unknown = new TableRevision(TableId.random(), 1);
    StaleRevisionException thrown =
        assertThrows(StaleRevisionException.class, () -> value(unknown, key("p", "a")));
    assertEquals(0, thrown.currentRevision());
  }

  /** Checks nothing if the backend declines asynchronous reads. */
  @Test
  void asyncReadMatchesBlockingRead() throws Exception {
    StoredTable table = createTable("Music");
    put(table.at(), key("p", "a"), "a");
    for (String sort : List.of("a", "none")) {
      Optional<CompletionStage<List<Entry>>> pending = begin(table.at(), key("p", sort));
      if (pending.isPresent()) {
        assertEquals(
            Collections.singletonList(read(table.at(), Spaces.ITEMS, key("p", sort))),
            pending.get().toCompletableFuture().get(20, TimeUnit.SECONDS),
            "[DDB-2/begun] beginRead returns the same entries as read");
      }
    }
    StoredTable altered =
        storage()
            .alter(table.id(), table.revision(), text("v2"), table.spaces(), defaultDeadline());
    Optional<CompletionStage<List<Entry>>> stale = begin(table.at(), key("p", "a"));
    if (stale.isPresent()) {
      ExecutionException thrown =
          assertThrows(
              ExecutionException.class,
              () -> stale.get().toCompletableFuture().get(20, TimeUnit.SECONDS),
              "[DDB-5/begun-fence] beginRead reports an old revision through its stage");
      assertEquals(
          altered.revision(),
          assertInstanceOf(StaleRevisionException.class, thrown.getCause()).currentRevision());
    }
  }

  private Optional<CompletionStage<List<Entry>>> begin(TableRevision table, EntryKey key) {
    return storage()
        .beginRead(
            List.of(table),
            List.of(new ReadKey(table.table(), Spaces.ITEMS, key)),
            true,
            defaultDeadline());
  }
}
