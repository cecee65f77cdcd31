package io.stillpoint.engine.backend.probe;

import static io.stillpoint.engine.backend.probe.TableReader.requireSame;
import static io.stillpoint.engine.backend.probe.WrongAnswerException.require;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.KeyLock;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.LoadedItem;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.support.concurrent.Stages;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes to a random partition, and compares the backend with a model of what it should hold. No
 * other server and no later check reads that partition, so whatever is left in it does no harm.
 * Methods block. Not thread-safe.
 */
final class Scratch implements AutoCloseable {
  private final StorageEngine storage;
  private final TableRevision table;
  private final Deadline deadline;
  private final TableReader reader;
  private final Bytes partition;

  /** Each key that a change has named, with null if its entry should be absent. */
  private final Map<ReadKey, @Nullable Entry> model = new LinkedHashMap<>();

  private int puts;

  Scratch(StorageEngine storage, TableRevision table, Deadline deadline) {
    this(storage, table, Bytes.utf8(UUID.randomUUID().toString()), deadline);
  }

  /** Writes to a given partition, in a table that nobody else uses. */
  Scratch(StorageEngine storage, TableRevision table, Bytes partition, Deadline deadline) {
    this.partition = partition;
    this.storage = storage;
    this.table = table;
    this.deadline = deadline;
    reader = new TableReader(storage, table, deadline);
  }

  ReadKey item(String sort) {
    return key(Spaces.ITEMS, Bytes.utf8(sort));
  }

  /** An entry of a derived space is owned by the item with the same sort key. */
  ReadKey key(int space, Bytes sort) {
    return new ReadKey(table.table(), space, new EntryKey(partition, sort));
  }

  ReadKey itemOfNextPartition() {
    return new ReadKey(table.table(), Spaces.ITEMS, new EntryKey(partition.next(), Bytes.EMPTY));
  }

  Expectation unchanged(ReadKey key) {
    return Expectation.unchanged(model.get(key));
  }

  Change put(ReadKey key) {
    return put(key, Expectation.any());
  }

  /** Returns a put whose value differs from all earlier ones. */
  Change put(ReadKey key, Expectation expectation) {
    puts++;
    return put(key, expectation, puts);
  }

  Change put(ReadKey key, Expectation expectation, int length) {
    return Change.put(
        key.table(), key.space(), key.key(), expectation, ProbeData.value(key.key(), length));
  }

  static Change delete(ReadKey key, Expectation expectation) {
    return Change.delete(key.table(), key.space(), key.key(), expectation);
  }

  static Change check(ReadKey key, Expectation expectation) {
    return Change.check(key.table(), key.space(), key.key(), expectation);
  }

  /** Commits a batch, which must be applied exactly if its expectations hold in the model. */
  void commit(Change... changes) {
    commit(List.of(changes));
  }

  void commit(List<Change> changes) {
    Batch batch = new Batch(WriteId.fresh(), List.of(table), changes);
    follow(batch, Stages.await(storage.commit(batch, deadline)));
  }

  /** Like {@link #commit}, under a lock. Does nothing if the backend has no locks. */
  void commitLocked(Change change) {
    ReadKey key = address(change);
    try (KeyLock lock = storage.lock(List.of(table), List.of(key), deadline).orElse(null)) {
      if (lock != null) {
        requireSame(Collections.singletonList(model.get(key)), lock.entries());
        Batch batch = new Batch(WriteId.fresh(), List.of(table), List.of(change));
        follow(batch, lock.commit(batch));
      }
    }
  }

  /** Requires that neither a write nor a read passes the fence with an earlier revision. */
  void requireFenced(long revision) {
    TableRevision stale = new TableRevision(table.table(), revision);
    Batch batch = new Batch(WriteId.fresh(), List.of(stale), List.of(put(item("stale"))));
    CommitOutcome outcome = Stages.await(storage.commit(batch, deadline));
    requireDecided(outcome);
    require(outcome instanceof CommitOutcome.Stale, "a write with a stale revision was accepted");
    try {
      new TableReader(storage, stale, deadline).read(List.of(item("stale")));
    } catch (StaleRevisionException expected) {
      return;
    }
    throw new WrongAnswerException("a read with a stale revision was accepted");
  }

  void load(ReadKey key, int length) {
    storage.load(table, key.space(), List.of(loaded(key, WriteId.fresh(), length)), deadline);
  }

  void loadItems(List<ReadKey> items, int length) {
    WriteId id = WriteId.fresh();
    storage.loadItems(
        table,
        items.stream().map(item -> new LoadedItem(loaded(item, id, length), Map.of())).toList(),
        deadline);
  }

  /** Returns the length of the largest value that fits into a batch of its own. */
  int maxValueLength(ReadKey key) {
    long room = storage.limits().maxBatchBytes() - put(key, Expectation.any(), 0).bytes();
    return (int) Math.min(ProbeData.MAX_VALUE_BYTES, room);
  }

  void loadWithIndexEntry(ReadKey item) {
    WriteId id = WriteId.fresh();
    Entry indexed = loaded(key(ProbeData.INDEX, item.key().sort()), id, 1);
    storage.loadItems(
        table,
        List.of(new LoadedItem(loaded(item, id, 0), Map.of(ProbeData.INDEX, indexed))),
        deadline);
  }

  private Entry loaded(ReadKey key, WriteId id, int length) {
    Entry entry = new Entry(key.key(), id, ProbeData.value(key.key(), length));
    model.put(key, entry);
    return entry;
  }

  private void follow(Batch batch, CommitOutcome outcome) {
    requireDecided(outcome);
    if (outcome instanceof CommitOutcome.Stale stale) {
      throw stale.exception();
    }
    CommitOutcome expected = batch.evaluate(change -> model.get(address(change)));
    boolean applied = outcome instanceof CommitOutcome.Applied;
    require(
        applied == (expected instanceof CommitOutcome.Applied),
        applied
            ? "a write was applied although its condition did not hold"
            : "a write was refused although its condition held");
    require(outcome.equals(expected), "a write returned the wrong previous entries");
    for (Change change : batch.changes()) {
      Bytes value = change.value();
      if (applied && change.kind() != Change.Kind.CHECK) {
        model.put(
            address(change),
            value == null ? null : new Entry(change.key(), batch.writeId(), value));
      } else {
        model.putIfAbsent(address(change), null);
      }
    }
  }

  private static void requireDecided(CommitOutcome outcome) {
    if (outcome instanceof CommitOutcome.Transient refused) {
      throw new TransientException(refused.reason());
    } else if (outcome instanceof CommitOutcome.Unknown unknown) {
      throw new OutcomeUnknownException(unknown.reason());
    }
  }

  /** Compares every key that a change has named with the model. */
  void verifyPoints() {
    requireSame(new ArrayList<>(model.values()), reader.readEach(List.copyOf(model.keySet())));
  }

  /** Reads one key, for which backends tend to have a separate path. */
  void verify(ReadKey key) {
    requireSame(Collections.singletonList(model.get(key)), reader.read(List.of(key)));
  }

  void verifyRange(int space) {
    requireSame(
        entries(space),
        reader.range(space, new KeyRange.OfPartition(partition, SortRange.ALL, false)));
  }

  /** Returns what the partition should hold in a space, in key order. */
  List<Entry> entries(int space) {
    return model.keySet().stream()
        .filter(key -> key.space() == space && key.key().partition().equals(partition))
        .flatMap(key -> Stream.ofNullable(model.get(key)))
        .sorted(Comparator.comparing(Entry::key))
        .toList();
  }

  private static ReadKey address(Change change) {
    return new ReadKey(change.table(), change.space(), change.key());
  }

  /** Deletes what was written. */
  @Override
  public void close() {
    List<Change> deletes =
        model.keySet().stream()
            .filter(key -> model.get(key) != null)
            .map(key -> delete(key, Expectation.any()))
            .toList();
    if (!deletes.isEmpty()) {
      commit(deletes);
    }
  }
}
