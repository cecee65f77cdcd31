package io.stillpoint.tck.model;

import static io.stillpoint.tck.harness.ContractAssertions.requireSameList;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.KeyLock;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.tck.harness.Model;
import io.stillpoint.tck.model.Scenario.Write;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Plans and applies writes to the main table. Each write of an item also changes the entry with the
 * same key in the space that is being read, as the engine does for an index.
 */
final class Writes {
  /** The most keys that the engine locks. */
  private static final int TRANSACTION_ITEMS = 100;

  private final Model model;
  private final Supplier<StorageEngine> storage;
  private final Tables tables;
  private final Population population;
  private final Choices choices;
  private final Trail trail;
  private final Map<Turn, Integer> turns = new HashMap<>();

  /** A kind of write that takes its variants, such as with and without a condition, in turn. */
  private record Turn(Write write, boolean singleKey) {}

  Writes(
      Model model,
      Supplier<StorageEngine> storage,
      Tables tables,
      Population population,
      Choices choices,
      Trail trail) {
    this.model = model;
    this.storage = storage;
    this.tables = tables;
    this.population = population;
    this.choices = choices;
    this.trail = trail;
  }

  /** Gives every key a value of the shape's size again. */
  void refill(int space) {
    List<EntryKey> missing =
        population.keys().stream()
            .filter(key -> !hasFullSize(Spaces.ITEMS, key) || !hasFullSize(space, key))
            .toList();
    if (!missing.isEmpty()) {
      apply(Write.LOAD, plan(Write.LOAD, space, missing));
    }
  }

  private boolean hasFullSize(int space, EntryKey key) {
    return population.hasFullSize(model.entry(new ReadKey(tables.main(), space, key)));
  }

  /** Returns changes whose expectations hold. They always put or delete the first key. */
  List<Change> plan(Write write, int space, List<EntryKey> keys) {
    int variant = turns.merge(new Turn(write, keys.size() == 1), 1, Integer::sum);
    boolean conditional = variant % 2 == 1;
    boolean wantOld = variant % 4 >= 2;
    List<Change> changes = new ArrayList<>();
    for (EntryKey key : keys) {
      ReadKey at = new ReadKey(tables.main(), Spaces.ITEMS, key);
      Expectation unchanged = Expectation.unchanged(model.entry(at));
      Change item =
          switch (write) {
            case INSERT -> put(at, unchanged);
            case OVERWRITE, LOAD -> put(at, Expectation.any());
            case CONDITIONAL_UPDATE, LOCKED_UPDATE -> put(at, unchanged);
            case DELETE ->
                Change.delete(
                    at.table(), at.space(), key, conditional ? unchanged : Expectation.any());
            case MIXED ->
                changes.isEmpty() ? put(at, Expectation.any()).wantingOld() : anyChange(at);
          };
      changes.addAll(mirrored(wantOld && write != Write.MIXED ? item.wantingOld() : item, space));
    }
    if (write == Write.MIXED) {
      // A backend might tend only to the first or the last table of a batch.
      for (TableId neighbor : tables.neighbors()) {
        for (int other : List.of(Spaces.ITEMS, choices.pick(Tables.OTHER_SPACES))) {
          if (changes.size() < population.batchCapacity()) {
            int position = neighbor.equals(tables.neighbors().get(0)) ? 0 : changes.size();
            changes.add(position, anyChange(new ReadKey(neighbor, other, keys.get(0))));
          }
        }
      }
    }
    return changes;
  }

  private Change put(ReadKey at, Expectation expectation) {
    return Change.put(at.table(), at.space(), at.key(), expectation, population.value(at.key()));
  }

  private Change anyChange(ReadKey at) {
    Expectation unchanged = Expectation.unchanged(model.entry(at));
    Expectation either = choices.flip() ? unchanged : Expectation.any();
    Bytes tiny = at.space() == Spaces.ITEMS ? population.tinyValue(at.key()) : Bytes.EMPTY;
    Change change =
        switch (choices.below(4)) {
          case 0 -> Change.check(at.table(), at.space(), at.key(), unchanged);
          case 1 -> Change.delete(at.table(), at.space(), at.key(), either);
          case 2 -> Change.put(at.table(), at.space(), at.key(), either, tiny);
          default -> put(at, either);
        };
    return change.kind() != Change.Kind.CHECK && choices.flip() ? change.wantingOld() : change;
  }

  private static List<Change> mirrored(Change item, int space) {
    return space == Spaces.ITEMS || item.kind() == Change.Kind.CHECK
        ? List.of(item)
        : List.of(
            item,
            new Change(
                item.table(),
                space,
                item.key(),
                Expectation.any(),
                item.kind(),
                item.value(),
                false));
  }

  void apply(Write write, List<Change> changes) {
    trail.add(() -> write + " of " + changes.size() + " entries, from " + changes.get(0));
    switch (write) {
      case LOAD -> load(changes);
      case LOCKED_UPDATE -> commitUnderLock(changes);
      default -> model.commit(changes);
    }
  }

  /** Replaces a value with a tiny one. */
  void shrink(int space, EntryKey key) {
    Change item =
        Change.put(tables.main(), Spaces.ITEMS, key, Expectation.any(), population.tinyValue(key));
    apply(Write.OVERWRITE, mirrored(item, space));
  }

  void delete(int space, List<EntryKey> keys) {
    apply(Write.DELETE, plan(Write.DELETE, space, keys));
  }

  private void load(List<Change> puts) {
    List<Entry> items = items(puts);
    int space = puts.getLast().space();
    if (Spaces.isIndex(space)) {
      model.loadItems(tables.main(), space, items);
    } else {
      IntStream.of(Spaces.ITEMS, space)
          .distinct()
          .forEach(each -> model.load(tables.main(), each, items));
    }
  }

  /** Returns the items that puts would write, each with a write ID of its own. */
  static List<Entry> items(List<Change> puts) {
    return puts.stream()
        .filter(put -> put.space() == Spaces.ITEMS)
        .map(put -> new Entry(put.key(), WriteId.fresh(), Objects.requireNonNull(put.value())))
        .toList();
  }

  static ReadKey address(Change change) {
    return new ReadKey(change.table(), change.space(), change.key());
  }

  private void commitUnderLock(List<Change> changes) {
    Batch batch = model.batch(changes);
    List<ReadKey> keys =
        changes.stream()
            .filter(change -> change.space() == Spaces.ITEMS)
            .limit(TRANSACTION_ITEMS)
            .map(Writes::address)
            .toList();
    Optional<KeyLock> held = storage.get().lock(batch.tables(), keys, Model.deadline());
    if (held.isEmpty()) {
      model.commit(changes);
      return;
    }
    try (KeyLock lock = held.get()) {
      requireSameList(
          "DDB-3/model-entries",
          "a lock returns the model's entries",
          keys.stream().map(model::entry).toList(),
          lock.entries());
      model.record(batch, lock.commit(batch));
    }
  }
}
