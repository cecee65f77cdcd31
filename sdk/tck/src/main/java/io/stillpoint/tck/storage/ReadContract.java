package io.stillpoint.tck.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.tck.harness.ContractTest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Verifies reads by key. */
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
        Stages.await(
            storage()
                .read(
                    List.of(table.at(), other.at()),
                    List.of(
                        new ReadKey(table.id(), Spaces.ITEMS, key("p", "b")),
                        new ReadKey(other.id(), Spaces.ITEMS, key("p", "a")),
                        new ReadKey(table.id(), Spaces.ITEMS, key("p", "none")),
                        new ReadKey(table.id(), Spaces.ITEMS, key("p", "a"))),
                    true,
                    defaultDeadline()));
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

  /** The engine starts its next call on the thread that completes a stage. */
  @Test
  void acceptsCallsFromDependentActions() throws Exception {
    TableRevision table = createTable("Music").at();
    List<CompletableFuture<List<Entry>>> chains = new ArrayList<>();
    for (int i = 0; i < 16; i++) {
      EntryKey key = key("p" + i, "a");
      Change put = Change.put(table.table(), Spaces.ITEMS, key, Expectation.absent(), text("a"));
      Batch batch = new Batch(WriteId.fresh(), List.of(table), List.of(put));
      chains.add(
          begin(table, key)
              .thenCompose(absent -> storage().commit(batch, defaultDeadline()))
              .thenCompose(outcome -> begin(table, key))
              .toCompletableFuture());
    }
    for (CompletableFuture<List<Entry>> chain : chains) {
      assertEquals(
          text("a"),
          chain.get(20, TimeUnit.SECONDS).get(0).value(),
          "[DDB-2/chained] a read started by a commit's dependent action sees the commit");
    }
  }

  @Test
  void reportsFailureThroughStage() {
    CompletionStage<List<Entry>> read =
        begin(new TableRevision(TableId.random(), 1), key("p", "a"));
    assertThrows(StaleRevisionException.class, () -> Stages.await(read));
  }

  private CompletionStage<List<Entry>> begin(TableRevision table, EntryKey key) {
    return storage()
        .read(
            List.of(table),
            List.of(new ReadKey(table.table(), Spaces.ITEMS, key)),
            true,
            defaultDeadline());
  }
}
