package io.stillpoint.tck.harness;

import static io.stillpoint.tck.harness.ContractAssertions.require;
import static io.stillpoint.tck.harness.ContractAssertions.requireEqual;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.LoadedItem;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.format.entry.ItemEntry;
import io.stillpoint.support.concurrent.Lookups;
import io.stillpoint.support.concurrent.Wait;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The reference model: sorted maps that hold what a backend has acknowledged. Each change goes to
 * the backend first, and fails the test if the backend's answer is not the model's. Not
 * thread-safe.
 */
public final class Model {
  private final Supplier<StorageEngine> storage;
  private final Map<TableId, StoredTable> tables = new HashMap<>();
  private final Map<TableId, Map<Integer, NavigableMap<EntryKey, Entry>>> entries = new HashMap<>();

  /** Creates an empty model. The supplier returns the currently open instance. */
  public Model(Supplier<StorageEngine> storage) {
    this.storage = storage;
  }

  /** Returns a deadline that a correct backend meets even on a busy machine. */
  public static Deadline deadline() {
    return Deadline.after(Duration.ofMinutes(2));
  }

  /** Returns a value with the header that item and index spaces require. */
  public static Bytes value(EntryKey key, Bytes content) {
    return ItemEntry.value(key, content.length(), content);
  }

  public StoredTable table(TableId id) {
    return Lookups.require(tables, id);
  }

  /** Returns the model's live map of a space. */
  public NavigableMap<EntryKey, Entry> space(TableId table, int space) {
    return Lookups.require(entries, table).computeIfAbsent(space, key -> new TreeMap<>());
  }

  /** Returns the model's entry, or null if it is absent. */
  public @Nullable Entry entry(ReadKey at) {
    return space(at.table(), at.space()).get(at.key());
  }

  /** Returns the tables, ordered by account and name. */
  public List<StoredTable> tables() {
    return tables.values().stream()
        .sorted(Comparator.comparing(StoredTable::account).thenComparing(StoredTable::name))
        .toList();
  }

  /** Creates a table in the default account. */
  public StoredTable create(TableId id, String name, long revision) {
    return create(id, ContractTest.ACCOUNT, name, revision);
  }

  /** Creates a table with one index. If the ID is being deleted, waits for that first. */
  public StoredTable create(TableId id, String account, String name, long revision) {
    require(
        "DROP-6/gone",
        "a deleted table disappears",
        Wait.until(
            deadline(),
            Duration.ofMillis(20),
            () -> storage.get().describe(id, deadline()).isEmpty()),
        () -> "it still exists after 30 s");
    Set<Integer> spaces = new HashSet<>(Spaces.FIXED);
    spaces.add(Spaces.FIRST_INDEX);
    NewTable table = new NewTable(id, account, name, spaces, Bytes.utf8(name), revision);
    StoredTable created = storage.get().create(table, deadline());
    requireEqual(
        "DDB-1/model", "create returns the new record", StoredTable.created(table), created);
    tables.put(id, created);
    entries.put(id, new HashMap<>());
    return created;
  }

  /** Replaces a table's document and indexes. */
  public void alter(TableId id, Bytes document, Set<Integer> indexes) {
    StoredTable old = table(id);
    Set<Integer> spaces = new HashSet<>(Spaces.FIXED);
    spaces.addAll(indexes);
    StoredTable altered = storage.get().alter(id, old.revision(), document, spaces, deadline());
    require(
        "DDB-1/model",
        "alter returns the new document and spaces at a higher revision",
        altered.revision() > old.revision()
            && altered.document().equals(document)
            && altered.spaces().equals(spaces),
        () -> altered);
    tables.put(id, altered);
    Lookups.require(entries, id).keySet().retainAll(spaces);
  }

  public void delete(TableId id) {
    var _ = storage.get().delete(table(id).at(), deadline()).isPresent();
    tables.remove(id);
  }

  /** Returns a batch at the current revisions of the tables that it changes. */
  public Batch batch(List<Change> changes) {
    return new Batch(
        WriteId.fresh(),
        changes.stream().map(change -> table(change.table()).at()).distinct().toList(),
        changes);
  }

  /**
   * Commits a batch.
   *
   * @throws StorageException if the outcome is transient or unknown
   */
  public void commit(List<Change> changes) {
    Batch batch = batch(changes);
    record(batch, Commits.commit(storage.get(), batch, deadline()));
  }

  /** Like {@link #commit}, for a batch that the caller has committed. */
  public void record(Batch batch, CommitOutcome outcome) {
    if (outcome instanceof CommitOutcome.Transient failure) {
      throw new TransientException(failure.reason());
    } else if (outcome instanceof CommitOutcome.Unknown failure) {
      throw new OutcomeUnknownException(failure.reason());
    }
    CommitOutcome expected =
        batch.evaluate(change -> space(change.table(), change.space()).get(change.key()));
    requireEqual("DDB-4/model", "a commit has the model's outcome", expected, outcome);
    if (outcome instanceof CommitOutcome.Applied) {
      for (Change change : batch.changes()) {
        NavigableMap<EntryKey, Entry> space = space(change.table(), change.space());
        if (change.value() != null) {
          space.put(change.key(), new Entry(change.key(), batch.writeId(), change.value()));
        } else if (change.kind() == Change.Kind.DELETE) {
          space.remove(change.key());
        }
      }
    }
  }

  public void load(TableId id, int space, List<Entry> loaded) {
    storage.get().load(table(id).at(), space, loaded, deadline());
    loaded.forEach(entry -> space(id, space).put(entry.key(), entry));
  }

  /** Loads items, each with an equal entry in an index. */
  public void loadItems(TableId id, int index, List<Entry> items) {
    List<LoadedItem> loaded =
        items.stream().map(item -> new LoadedItem(item, Map.of(index, item))).toList();
    storage.get().loadItems(table(id).at(), loaded, deadline());
    for (Entry item : items) {
      space(id, Spaces.ITEMS).put(item.key(), item);
      space(id, index).put(item.key(), item);
    }
  }

  /** Returns the {@link Facts} that the backend must have. */
  public SortedMap<String, String> facts() {
    SortedMap<String, String> facts = new TreeMap<>();
    tables
        .values()
        .forEach(table -> Facts.add(facts, table, space -> space(table.id(), space).values()));
    return facts;
  }
}
