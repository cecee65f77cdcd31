package io.stillpoint.simulator.world;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A database in memory. It implements the effects of the storage contract, and nothing can fail.
 */
public final class Database {
  static final int MAX_BATCH_ENTRIES = 6_000;
  static final long MAX_BATCH_BYTES = 64L << 20;

  /** Like Cassandra's order: partitions by a hash, and the entries of each by their sort keys. */
  private static final Comparator<EntryKey> TOKEN_ORDER =
      Comparator.<EntryKey>comparingInt(key -> Integer.reverse(key.partition().hashCode()))
          .thenComparing(Comparator.naturalOrder());

  private final Instance instance;
  private final String address;
  private final Map<TableId, Table> tables = new LinkedHashMap<>();
  private String deployment;

  /** A table's catalog record and its entries, by space. */
  record Table(StoredTable stored, Map<Integer, NavigableMap<EntryKey, Entry>> spaces) {
    Table copy() {
      Map<Integer, NavigableMap<EntryKey, Entry>> copy = new HashMap<>();
      spaces.forEach((space, entries) -> copy.put(space, new TreeMap<>(entries)));
      return new Table(stored, copy);
    }
  }

  /** Creates an empty database. */
  public Database(Instance instance, String address) {
    this.instance = instance;
    this.address = address;
  }

  public Instance instance() {
    return instance;
  }

  String address() {
    return address;
  }

  public Database copyTo(String newAddress) {
    Database copy = new Database(instance, newAddress);
    copy.restore(this);
    return copy;
  }

  /** Replaces all contents with those of a dump, at one instant. */
  public void restore(Database dump) {
    deployment = dump.deployment;
    tables.clear();
    dump.tables.forEach((id, table) -> tables.put(id, table.copy()));
  }

  /** Returns all stored values, with a character for each byte. */
  public Stream<String> values() {
    return spaces().flatMap(space -> space.values().stream()).map(Database::text);
  }

  /** Returns one of the {@link #values} of a space that contains a text. */
  public String valueWith(int space, String part) {
    return tables.values().stream()
        .flatMap(table -> table.spaces().get(space).values().stream())
        .map(Database::text)
        .filter(value -> value.contains(part))
        .findFirst()
        .orElseThrow();
  }

  /** Changes one of the {@link #values}, if it is still there, and keeps its write ID. */
  public void replace(String old, String value) {
    Bytes bytes = Bytes.wrap(value.getBytes(StandardCharsets.ISO_8859_1));
    spaces()
        .forEach(space ->
            space.replaceAll((key, entry) ->
                text(entry).equals(old) ? new Entry(key, entry.writeId(), bytes) : entry));
  }

  private Stream<NavigableMap<EntryKey, Entry>> spaces() {
    return tables.values().stream().flatMap(table -> table.spaces().values().stream());
  }

  private static String text(Entry entry) {
    return new String(entry.value().array(), StandardCharsets.ISO_8859_1);
  }

  String join(String joining) {
    deployment = deployment == null ? joining : deployment;
    return deployment;
  }

  Optional<Table> find(String account, String name) {
    return tables.values().stream()
        .filter(
            table -> table.stored().account().equals(account) && table.stored().name().equals(name))
        .findFirst();
  }

  Optional<StoredTable> describe(TableId id) {
    return Optional.ofNullable(tables.get(id)).map(Table::stored);
  }

  List<StoredTable> tables() {
    return tables.values().stream()
        .map(Table::stored)
        .sorted(Comparator.comparing(StoredTable::account).thenComparing(StoredTable::name))
        .toList();
  }

  StoredTable create(NewTable table) {
    if (tables.containsKey(table.id())) {
      return tables.get(table.id()).stored();
    } else if (find(table.account(), table.name()).isPresent()) {
      throw new TableInUseException("Table already exists: " + table.name());
    }
    return save(StoredTable.created(table), Map.of());
  }

  StoredTable alter(TableId id, long revision, Bytes document, Set<Integer> spaces) {
    return save(require(id).altered(revision, document, spaces), tables.get(id).spaces());
  }

  Optional<StoredTable> delete(TableRevision table) {
    tables.remove(require(table.table()).deleting(table.revision()).id());
    return Optional.empty();
  }

  private StoredTable require(TableId id) {
    return describe(id).orElseThrow(() -> new TableNotFoundException("Table not found: " + id));
  }

  private StoredTable save(StoredTable table, Map<Integer, NavigableMap<EntryKey, Entry>> kept) {
    Comparator<EntryKey> order =
        instance.isLikeCassandra() ? TOKEN_ORDER : Comparator.naturalOrder();
    Map<Integer, NavigableMap<EntryKey, Entry>> spaces = new HashMap<>();
    table
        .spaces()
        .forEach(space -> spaces.put(space, kept.getOrDefault(space, new TreeMap<>(order))));
    tables.put(table.id(), new Table(table, spaces));
    return table;
  }

  /** Returns null if all revisions are current. */
  private CommitOutcome.Stale fence(List<TableRevision> revisions) {
    for (TableRevision revision : revisions) {
      CommitOutcome.Stale stale = revision.fence(describe(revision.table()).orElse(null));
      if (stale != null) {
        return stale;
      }
    }
    return null;
  }

  private void requireCurrent(List<TableRevision> revisions) {
    CommitOutcome.Stale stale = fence(revisions);
    if (stale != null) {
      throw stale.exception();
    }
  }

  NavigableMap<EntryKey, Entry> space(TableRevision table, int space) {
    requireCurrent(List.of(table));
    return space(table.table(), space);
  }

  private NavigableMap<EntryKey, Entry> space(TableId table, int space) {
    NavigableMap<EntryKey, Entry> entries = tables.get(table).spaces().get(space);
    if (entries == null) {
      throw new InternalException("The table " + table + " has no space " + space);
    }
    return entries;
  }

  List<Entry> read(List<TableRevision> revisions, List<ReadKey> keys) {
    requireCurrent(revisions);
    List<Entry> found = new ArrayList<>();
    keys.forEach(key -> found.add(space(key.table(), key.space()).get(key.key())));
    return found;
  }

  Page range(RangeRequest request) {
    NavigableMap<EntryKey, Entry> space = space(request.table(), request.space());
    KeyRange range = request.range();
    boolean fromStart = range.first().equals(EntryKey.LEAST);
    List<Entry> found = new ArrayList<>();
    for (Entry entry : (fromStart ? space : space.tailMap(range.first(), true)).values()) {
      if (isPast(range, entry.key())) {
        break;
      } else if (range.segment() == null || range.segment().contains(entry.key())) {
        found.add(entry);
      }
    }
    if (range.backwards()) {
      Collections.reverse(found);
    }
    return Page.of(found, request);
  }

  private static boolean isPast(KeyRange range, EntryKey key) {
    return range instanceof KeyRange.OfPartition part
        && (!key.partition().equals(part.partition()) || key.compareTo(part.end()) >= 0);
  }

  CommitOutcome commit(Batch batch) {
    batch.requireWithin(MAX_BATCH_ENTRIES, MAX_BATCH_BYTES);
    CommitOutcome.Stale stale = fence(batch.tables());
    if (stale != null) {
      return stale;
    }
    CommitOutcome outcome =
        batch.evaluate(change -> space(change.table(), change.space()).get(change.key()));
    if (outcome instanceof CommitOutcome.Applied) {
      for (Change change : batch.changes()) {
        NavigableMap<EntryKey, Entry> space = space(change.table(), change.space());
        switch (change.kind()) {
          case PUT ->
              space.put(change.key(), new Entry(change.key(), batch.writeId(), change.value()));
          case DELETE -> space.remove(change.key());
          case CHECK -> {}
        }
      }
    }
    return outcome;
  }
}
