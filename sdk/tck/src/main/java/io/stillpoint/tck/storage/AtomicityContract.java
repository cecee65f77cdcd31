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
 * and alternately puts and deletes one more, so each instant shows one write ID.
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
    if (Spaces.isDerived(space)
        && backendUnderTest().weakenings().contains(Weakening.UNLOCKED_DERIVED_ENTRIES)) {
      return;
    }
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
    try (Observers readers = new Observers(READERS, check)) {
      repeat(
          300,
          round -> {
            if (!readers.hasFailed()) {
              model.commit(
                  pair.stream()
                      .map(
                          at ->
                              round % 2 == 0
                                  ? Change.put(
                                      at.table(),
                                      at.space(),
                                      at.key(),
                                      Expectation.any(),
                                      text("x"))
                                  : Change.delete(
                                      at.table(), at.space(), at.key(), Expectation.any()))
                      .toList());
            }
          });
    }
  }

  /** The keys are spread over a batch that is larger than common chunk sizes. */
  @Test
  void readsLargeBatchAtOneInstant() throws Exception {
    addKeys(createTable("Large"), largeBatch(6000), List.of(Spaces.ITEMS));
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
          return page.more() ? List.of() : page.entries();
        });
  }

  private int largeBatch(int usual) {
    return Math.min(
        storage().limits().maxBatchEntries() - 1, backendUnderTest().repetitions(usual));
  }

  private void addKeys(StoredTable table, int count, List<Integer> spaces) {
    tables.add(table);
    for (int space : spaces) {
      for (int i = 0; i < count; i++) {
        keys.add(
            new ReadKey(
                table.id(), space, key(i % 4 == 1 ? "q" + i : "p", (i % 8 == 0 ? "a" : "z") + i)));
      }
    }
  }

  private List<Entry> read(List<ReadKey> some) {
    List<ReadKey> all = new ArrayList<>(some);
    all.add(new ReadKey(tables.get(0).id(), Spaces.ITEMS, ALTERNATING));
    return Stages.await(
        storage().read(tables.stream().map(StoredTable::at).toList(), all, true, Model.deadline()));
  }

  private void observe(int rounds, String id, IntFunction<List<Entry>> read) throws Exception {
    write(false);
    try (Observers readers =
        new Observers(READERS, reader -> requireOneBatch(id, read.apply(reader)))) {
      repeat(
          rounds,
          round -> {
            if (!readers.hasFailed()) {
              write(round % 2 == 0);
            }
          });
    }
  }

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
    boolean present = entries.stream().anyMatch(entry -> entry.key().equals(ALTERNATING));
    require(
        id,
        "a batch's puts and deletes appear together",
        entries.stream()
            .allMatch(entry -> List.of("", "" + present).contains(entry.value().utf8())),
        () -> "an entry that the batch " + (present ? "deleted is present" : "put is absent"));
  }
}
