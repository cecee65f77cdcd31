package io.stillpoint.support.embedded;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.support.embedded.Calls.Call;
import io.stillpoint.support.embedded.GuardedStore.View;
import io.stillpoint.support.embedded.OrderedStore.Write;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Creates, alters and deletes tables, each in one write. A change locks the table's record
 * exclusively, while writers share that lock from their revision check to the end of their write.
 * That is the revision fence. Thread-safe.
 */
final class Catalog {
  private final GuardedStore store;
  private final KeyLocks locks;
  private final Drops drops;

  Catalog(GuardedStore store, KeyLocks locks, Drops drops) {
    this.store = store;
    this.locks = locks;
    this.drops = drops;
  }

  String join(Call call, String deployment) {
    return locks.holding(
        call,
        List.of(),
        List.of(Layout.DEPLOYMENT),
        () -> {
          Optional<Bytes> bound = store.read(view -> view.get(Layout.DEPLOYMENT));
          if (bound.isEmpty()) {
            call.beginWrite();
            store.write(List.of(new Write(Layout.DEPLOYMENT, Bytes.utf8(deployment))));
          }
          return bound.map(Bytes::utf8).orElse(deployment);
        });
  }

  List<StoredTable> list() {
    List<StoredTable> tables = new ArrayList<>();
    try (View view = store.view()) {
      view.range(
          Layout.TABLES,
          Layout.end(Layout.TABLES),
          false,
          (key, record) -> tables.add(Table.decode(record).stored()));
    }
    tables.sort(Comparator.comparing(StoredTable::account).thenComparing(StoredTable::name));
    return tables;
  }

  StoredTable create(Call call, NewTable table) {
    return changing(
        call,
        table.id(),
        view -> {
          Optional<Table> existing = Table.find(view, table.id());
          if (existing.isPresent()) {
            return existing.get().stored();
          }
          if (Table.named(view, table.account(), table.name()).isPresent()) {
            throw new TableInUseException("Table already exists: " + table.name());
          }
          return save(call, view, StoredTable.created(table), Map.of());
        });
  }

  StoredTable alter(Call call, TableRevision expected, Bytes document, Set<Integer> spaces) {
    return changing(
        call,
        expected.table(),
        view -> {
          Table old = Table.existing(view, expected.table());
          return save(
              call,
              view,
              old.stored().altered(expected.revision(), document, spaces),
              old.spaces());
        });
  }

  /** Frees the table's name and ID at once, so the table is never DELETING. */
  Optional<StoredTable> delete(Call call, TableRevision expected) {
    return changing(
        call,
        expected.table(),
        view -> {
          Table old = Table.existing(view, expected.table());
          StoredTable table = old.stored().deleting(expected.revision());
          List<Write> removal =
              List.of(
                  new Write(Layout.table(table.id()), null),
                  new Write(Layout.name(table.account(), table.name()), null));
          write(call, removal, old.spaces().values());
          return Optional.empty();
        });
  }

  /** The lock of the counter admits one change at a time, which also keeps names unique. */
  private <T> T changing(Call call, TableId table, Function<View, T> change) {
    return locks.holding(
        call, List.of(), List.of(Layout.NEXT_SPACE, Layout.table(table)), () -> store.read(change));
  }

  /** Stores a record. Its new spaces get new IDs, and the former ones that it lacks are dropped. */
  private StoredTable save(Call call, View view, StoredTable table, Map<Integer, Space> former) {
    long next = view.get(Layout.NEXT_SPACE).map(Layout::number).orElse(0L);
    Map<Integer, Space> dropped = new HashMap<>(former);
    Map<Integer, Space> spaces = new HashMap<>();
    for (int number : new TreeSet<>(table.spaces())) {
      Space kept = dropped.remove(number);
      spaces.put(number, kept == null ? new Space(next++) : kept);
    }
    Bytes key = Layout.table(table.id());
    List<Write> records =
        List.of(
            new Write(key, new Table(table, spaces).encode()),
            new Write(Layout.name(table.account(), table.name()), key),
            new Write(Layout.NEXT_SPACE, Layout.number(next)));
    write(call, records, dropped.values());
    return table;
  }

  private void write(Call call, List<Write> records, Collection<Space> dropped) {
    List<Write> writes = new ArrayList<>(records);
    dropped.forEach(space -> writes.add(Drops.mark(space)));
    call.beginWrite();
    store.write(writes);
    if (!dropped.isEmpty()) {
      drops.wake();
    }
  }
}
