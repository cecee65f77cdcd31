package io.stillpoint.tck.storage;

import static io.stillpoint.tck.harness.ContractAssertions.require;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.tck.harness.Commits;
import io.stillpoint.tck.harness.ContractTest;
import io.stillpoint.tck.harness.Contracts;
import io.stillpoint.tck.harness.Model;
import io.stillpoint.tck.harness.Observers;
import io.stillpoint.tck.harness.Observers.Pauses;
import io.stillpoint.tck.harness.Weakening;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Looks for part of a batch in concurrent reads and pages. Every batch rewrites the same entries,
 * and alternately puts and deletes one more, so each instant shows one write ID. The value of each
 * entry, "true" or "false", tells whether its batch put that alternating entry.
 */
@Tag("DDB-11")
@Tag(Contracts.FULL)
public abstract class AtomicityContract extends ContractTest {
  private static final EntryKey ALTERNATING = key("p", "m");
  private static final int READERS = 4;

  private final List<StoredTable> tables = new ArrayList<>();
  private final List<ReadKey> keys = new ArrayList<>();

  @Test
  void readsBatchAcrossTablesAndSpacesAtOneInstant() throws Exception {
    for (int i = 0; i < 3; i++) {
      addKeys(createTable("Table" + i), 2, List.of(Spaces.ITEMS, Spaces.TOKENS, Spaces.STREAM));
    }
    if (!backendUnderTest().weakenings().contains(Weakening.UNLOCKED_DERIVED_ENTRIES)) {
      for (int space : List.of(Spaces.FIRST_INDEX, Spaces.DIRTY)) {
        keys.add(new ReadKey(keys.get(0).table(), space, keys.get(0).key()));
      }
    }
    observe(500, "DDB-11/torn-read", reader -> read(keys));
  }

  /** Small reads and batches, and those that only delete, often have a code path of their own. */
  @ParameterizedTest
  @ValueSource(ints = {Spaces.ITEMS, Spaces.STREAM, Spaces.FIRST_INDEX})
  void readsPairAtOneInstant(int space) throws Exception {
    requireObservable(
        !Spaces.isDerived(space)
            || !backendUnderTest().weakenings().contains(Weakening.UNLOCKED_DERIVED_ENTRIES),
        "an item and its index entry at one instant, which the backend does not promise");
    Model model = new Model(this::storage);
    StoredTable table = model.create(TableId.random(), "Pair", 1);
    List<ReadKey> pair =
        List.of(
            new ReadKey(table.id(), Spaces.ITEMS, key("p", "")),
            new ReadKey(table.id(), space, key(space == Spaces.ITEMS ? "q" : "p", "")));
    IntConsumer check =
        reader -> {
          List<Entry> read =
              Stages.await(storage().read(List.of(table.at()), pair, true, Model.deadline()));
          require(
              "DDB-11/torn-read",
              "two entries that are put and deleted together are read together",
              (read.get(0) == null) == (read.get(1) == null),
              () -> read);
        };
    try (Observers readers = new Observers(work(), READERS, Pauses.PREEMPTED, check)) {
      repeat(
          300,
          round -> {
            List<Change> changes =
                pair.stream().map(at -> putOrDelete(at, round % 2 == 0)).toList();
            readers.write(() -> model.commit(changes));
          });
    }
  }

  private static Change putOrDelete(ReadKey at, boolean put) {
    return put
        ? Change.put(at.table(), at.space(), at.key(), Expectation.any(), text("x"))
        : Change.delete(at.table(), at.space(), at.key(), Expectation.any());
  }

  /** The keys are spread over a batch that is larger than common chunk sizes. */
  @Test
  void readsLargeBatchAtOneInstant() throws Exception {
    addKeys(createTable("Large"), largeBatch(6000), List.of(Spaces.ITEMS));
    // 99 keys from the first to the last. With the alternating entry, a read has up to 100.
    List<ReadKey> spread =
        IntStream.range(0, 99)
            .mapToObj(i -> keys.get(i * (keys.size() - 1) / 98))
            .distinct()
            .toList();
    observe(backendUnderTest().repetitions(30), "DDB-11/torn-read", reader -> read(spread));
  }

  @ParameterizedTest
  @ValueSource(strings = {"small", "large", "index"})
  void readsPageAtOneInstant(String kind) throws Exception {
    requireObservable(
        !backendUnderTest().weakenings().contains(Weakening.READ_COMMITTED_RANGES),
        "pages of one instant, which the backend does not promise");
    StoredTable table = createTable("Paged");
    boolean large = kind.equals("large");
    int space = kind.equals("index") ? Spaces.FIRST_INDEX : Spaces.ITEMS;
    addKeys(table, large ? largeBatch(1200) : 40, List.of(space));
    observe(
        large ? 100 : 500,
        "DDB-3/torn-page",
        reader -> {
          // Reader 0 scans the space, and reader 2 only its keys. Reader 1 reads partition "p"
          // backward, and reader 3 forward.
          KeyRange range =
              reader % 2 == 0
                  ? new KeyRange.OfSpace(null, null)
                  : new KeyRange.OfPartition(text("p"), SortRange.ALL, reader == 1);
          RangeRequest request =
              new RangeRequest(
                  table.at(),
                  space,
                  range,
                  10_000,
                  1 << 20,
                  reader == 2 ? Fetch.KEYS : Fetch.VALUES,
                  true);
          Page page = Stages.await(storage().range(request, Model.deadline()));
          // A partial page may end before the alternating entry, so only its write IDs are checked.
          return page.more() ? withoutValues(page.entries()) : page.entries();
        });
  }

  private static List<Entry> withoutValues(List<Entry> entries) {
    return entries.stream()
        .map(entry -> new Entry(entry.key(), entry.writeId(), Bytes.EMPTY))
        .toList();
  }

  /** Returns a number of keys that leaves room in a batch for the alternating entry. */
  private int largeBatch(int usual) {
    return Math.min(
        storage().limits().maxBatchEntries() - 1, backendUnderTest().repetitions(usual));
  }

  /**
   * Adds keys that every batch rewrites. A quarter have a partition of their own. The others share
   * partition "p" with the alternating entry, and sort on both sides of it.
   */
  private void addKeys(StoredTable table, int count, List<Integer> spaces) {
    tables.add(table);
    for (int space : spaces) {
      for (int i = 0; i < count; i++) {
        String partition = i % 4 == 1 ? "q" + i : "p";
        String sort = (i % 8 == 0 ? "a" : "z") + i;
        keys.add(new ReadKey(table.id(), space, key(partition, sort)));
      }
    }
  }

  private List<Entry> read(List<ReadKey> some) {
    List<ReadKey> all = new ArrayList<>(some);
    all.add(new ReadKey(tables.get(0).id(), Spaces.ITEMS, ALTERNATING));
    return Stages.await(
        storage().read(tables.stream().map(StoredTable::at).toList(), all, true, Model.deadline()));
  }

  /** Commits batches while each reader, given its number, repeats a read and checks it. */
  private void observe(int rounds, String id, IntFunction<List<Entry>> read) throws Exception {
    write(false);
    try (Observers readers =
        new Observers(
            work(), READERS, Pauses.PREEMPTED, reader -> requireOneBatch(id, read.apply(reader)))) {
      repeat(rounds, round -> readers.write(() -> write(round % 2 == 0)));
    }
  }

  /** Rewrites all keys, and puts the alternating entry if it is to be present or deletes it. */
  private void write(boolean present) {
    Bytes value = text("" + present);
    List<Change> changes = new ArrayList<>();
    keys.forEach(
        at -> changes.add(Change.put(at.table(), at.space(), at.key(), Expectation.any(), value)));
    Change.Kind kind = present ? Change.Kind.PUT : Change.Kind.DELETE;
    changes.add(
        new Change(
            tables.get(0).id(),
            keys.get(0).space(),
            ALTERNATING,
            Expectation.any(),
            kind,
            present ? value : null,
            false));
    Batch batch =
        new Batch(WriteId.fresh(), tables.stream().map(StoredTable::at).toList(), changes);
    CommitOutcome outcome = Commits.commit(storage(), batch, Model.deadline());
    require(
        "DDB-4/applied",
        "a batch without expectations is applied",
        outcome instanceof CommitOutcome.Applied,
        () -> outcome);
  }

  private static void requireOneBatch(String id, List<Entry> read) {
    List<Entry> entries = read.stream().filter(Objects::nonNull).toList();
    long batches = entries.stream().map(Entry::writeId).distinct().count();
    require(
        id,
        "all entries are from one batch",
        batches <= 1,
        () -> "entries of " + batches + " batches");
    // A read of only keys returns empty values, which tell nothing about the alternating entry.
    boolean present = entries.stream().anyMatch(entry -> entry.key().equals(ALTERNATING));
    require(
        id,
        "a batch's puts and deletes appear together",
        entries.stream()
            .allMatch(entry -> List.of("", "" + present).contains(entry.value().utf8())),
        () -> "an entry that the batch " + (present ? "deleted is present" : "put is absent"));
  }
}
