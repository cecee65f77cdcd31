package io.stillpoint.tck.snapshot;

import static io.stillpoint.tck.harness.ContractAssertions.require;
import static io.stillpoint.tck.harness.ContractAssertions.requireSameList;

import io.stillpoint.api.backend.UpdateMode;
import io.stillpoint.api.error.LimitExceededException;
import io.stillpoint.api.error.SnapshotExpiredException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.support.concurrent.Lookups;
import io.stillpoint.tck.harness.Contracts;
import io.stillpoint.tck.harness.Drain;
import io.stillpoint.tck.harness.Facts;
import io.stillpoint.tck.harness.Model;
import io.stillpoint.tck.harness.Observers;
import io.stillpoint.tck.harness.Observers.Pauses;
import io.stillpoint.tck.harness.SnapshotBehavior;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Verifies without hooks that a snapshot is complete, and that all of it is of one instant. */
@Tag("CONF-2")
@Tag(Contracts.FULL)
public abstract class InstantContract extends SnapshotContractTest {
  private static final List<EntryKey> KEYS = List.of(key("a", ""), key("z", ""));

  /** A large document widens the gap between reading the record and starting the snapshot. */
  private static final String PADDING = " ".repeat(60_000);

  /**
   * Each version replaces the index, and then writes the items and the new index. A snapshot that
   * spans either step has a combination that never existed.
   */
  @Test
  @Timeout(
      value = 1,
      unit = TimeUnit.HOURS) // The work has its own limit, which a vendor can raise.
  void readsDefinitionAndEntriesAtOneInstant() throws Exception {
    Model model = new Model(this::storage);
    TableId id = model.create(TableId.random(), "Racing", 1).id();
    AtomicInteger version = new AtomicInteger();
    advance(model, id, version.incrementAndGet());
    try (Observers readers =
        new Observers(work(), Math.min(8, freePermits()), Pauses.PREEMPTED, reader -> inspect())) {
      Round advance = round -> readers.write(() -> advance(model, id, version.incrementAndGet()));
      repeat(600, advance);
      if (backendUnderTest().updateMode() == UpdateMode.EXCLUSIVE) {
        // In an embedded database, a definition that is read too late shows in one round of 160.
        repeatFor(Duration.ZERO, 2_400, advance);
      } else {
        repeatFor(Duration.ofSeconds(30), 100, advance);
      }
    }
  }

  private static void advance(Model model, TableId id, int version) {
    model.alter(id, text(version + PADDING), Set.of(Spaces.FIRST_INDEX + version));
    List<Change> puts = new ArrayList<>();
    for (int space : List.of(Spaces.ITEMS, Spaces.FIRST_INDEX + version)) {
      KEYS.forEach(
          key -> puts.add(Change.put(id, space, key, Expectation.any(), text("" + version))));
    }
    model.commit(puts);
  }

  private void inspect() {
    try (TableSnapshot snapshot = openRaw("Racing")) {
      int defined = Integer.parseInt(snapshot.table().document().slice(0, 8).utf8().strip());
      int index = Spaces.FIRST_INDEX + defined;
      List<Integer> indexed =
          snapshot.table().spaces().contains(index) ? versions(snapshot.entries(index)) : null;
      List<Integer> items = versions(snapshot.items());
      boolean written = items.equals(List.of(defined, defined));
      require(
          "CONF-2/one-instant",
          "a snapshot's definition, index and items are of one instant",
          (written || items.equals(List.of(defined - 1, defined - 1)))
              && (indexed == null || indexed.equals(written ? items : List.of())),
          () ->
              "definition "
                  + defined
                  + " with the items "
                  + items
                  + " and the index entries "
                  + indexed);
    } catch (LimitExceededException e) {
      // A backend may take permits for its own work, such as dropping an index.
      throw new TransientException("no permit was free");
    } catch (SnapshotExpiredException e) {
      require(
          "CONF-6/index-drop",
          "a snapshot survives an index drop, as declared",
          behavior().onIndexDrop() == SnapshotBehavior.Ending.ONE_ERROR,
          () -> e);
      throw new TransientException("the snapshot ended early");
    }
  }

  private static List<Integer> versions(EntryCursor cursor) {
    List<Integer> versions = new ArrayList<>();
    for (Entry entry = cursor.next();
        entry != null && versions.size() < 10;
        entry = cursor.next()) {
      versions.add(Integer.parseInt(entry.value().utf8()));
    }
    return versions;
  }

  /** The items span several pages, and are overwritten again after the first. */
  @Test
  void isolatesEveryCursor() {
    Model model = new Model(this::storage);
    TableId id = model.create(TableId.random(), "Spaces", 1).id();
    List<Integer> others = List.of(Spaces.TOKENS, Spaces.WATERMARKS, Spaces.STREAM);
    Runnable overwrite =
        () -> {
          model.load(id, Spaces.ITEMS, entries(0, 2500));
          others.forEach(space -> model.load(id, space, entries(0, 2)));
        };
    overwrite.run();
    Map<Integer, List<Entry>> before = new HashMap<>();
    Spaces.FIXED.forEach(space -> before.put(space, List.copyOf(model.space(id, space).values())));
    try (TableSnapshot snapshot = openRaw("Spaces")) {
      overwrite.run();
      others.forEach(space ->
          requireAll(
              Lookups.require(before, space),
              Drain.all(snapshot.entries(space), "space " + space)));
      EntryCursor items = snapshot.itemsInAnyOrder();
      List<Entry> read = new ArrayList<>(List.of(items.next()));
      overwrite.run();
      read.addAll(Drain.all(items, "items"));
      requireAll(Lookups.require(before, Spaces.ITEMS), read);
    }
  }

  private static List<Entry> entries(int from, int to) {
    return IntStream.range(from, to)
        .mapToObj(i -> new Entry(key("p" + i % 100, "" + i), WriteId.fresh(), text("x")))
        .toList();
  }

  /** The sizes are at and beyond common limits of pages, buffers and counters. */
  @Test
  @Tag("CONF-6")
  void returnsEveryEntryAtAnySize() {
    Model model = new Model(this::storage);
    StoredTable table = model.create(TableId.random(), "Growing", 1);
    Collection<Entry> stored = model.space(table.id(), Spaces.ITEMS).values();
    for (int size :
        List.of(0, 1, 100, 101, 128, 256, 257, 500, 512, 1000, 1001, 1024, 1025, 10_000, 66_000)) {
      while (stored.size() < size) {
        model.load(
            table.id(), Spaces.ITEMS, entries(stored.size(), Math.min(size, stored.size() + 5000)));
      }
      for (boolean anyOrder : List.of(false, true)) {
        try (TableSnapshot snapshot = openRaw("Growing")) {
          requireAll(
              stored, Drain.all(anyOrder ? snapshot.itemsInAnyOrder() : snapshot.items(), "items"));
        }
      }
      requireAll(stored, Facts.scan(storage(), table.at(), Spaces.ITEMS));
    }
  }

  private static void requireAll(Collection<Entry> stored, List<Entry> read) {
    requireSameList(
        "CONF-6/complete",
        "a snapshot or scan returns each of " + stored.size() + " entries once, as of its start",
        List.copyOf(stored),
        read.stream().sorted(Comparator.comparing(Entry::key)).toList());
  }

  /** Unlike the engine, does not parse the document. */
  private TableSnapshot openRaw(String table) {
    return snapshotEngine().openTableSnapshot(ACCOUNT, table, Model.deadline());
  }
}
