package io.stillpoint.support.embedded;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.SpaceSize;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.support.concurrent.Lookups;
import io.stillpoint.support.concurrent.ResultLimit;
import io.stillpoint.support.embedded.Calls.Call;
import io.stillpoint.support.embedded.GuardedStore.View;
import io.stillpoint.support.embedded.OrderedStore.Write;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes entries. A read takes no lock: it checks the revisions in the view from which it
 * takes its entries. A write locks its keys, and takes its view afterward. Thread-safe.
 */
final class Entries {
  private final GuardedStore store;
  private final KeyLocks locks;

  Entries(GuardedStore store, KeyLocks locks) {
    this.store = store;
    this.locks = locks;
  }

  /** The tables of a call as of one view, and the first that fails the revision fence, if any. */
  private record Fenced(Map<TableId, Table> tables, CommitOutcome.@Nullable Stale stale) {
    static Fenced in(View view, List<TableRevision> expected) {
      Map<TableId, Table> tables = new HashMap<>();
      for (TableRevision revision : expected) {
        Optional<Table> table = Table.find(view, revision.table());
        CommitOutcome.Stale stale = revision.fence(table.map(Table::stored).orElse(null));
        if (stale != null) {
          return new Fenced(tables, stale);
        }
        tables.put(revision.table(), table.orElseThrow());
      }
      return new Fenced(tables, null);
    }

    Fenced requireCurrent() {
      if (stale != null) {
        throw stale.exception();
      }
      return this;
    }

    Space space(TableId table, int number) {
      return Lookups.require(tables, table).space(number);
    }
  }

  private static Space space(View view, TableRevision table, int number) {
    return Fenced.in(view, List.of(table)).requireCurrent().space(table.table(), number);
  }

  List<@Nullable Entry> read(List<TableRevision> tables, List<ReadKey> keys) {
    try (View view = store.view()) {
      Fenced fenced = Fenced.in(view, tables).requireCurrent();
      ResultLimit limit = new ResultLimit();
      List<@Nullable Entry> entries = new ArrayList<>();
      for (ReadKey at : keys) {
        entries.add(counted(limit, fenced.space(at.table(), at.space()).get(view, at.key())));
      }
      return entries;
    }
  }

  private static @Nullable Entry counted(ResultLimit limit, @Nullable Entry entry) {
    limit.add(entry == null ? 0 : entry.value().length());
    return entry;
  }

  Page range(Call call, RangeRequest request) {
    try (View view = store.view()) {
      Space space = space(view, request.table(), request.space());
      return page(call, view, space, request);
    }
  }

  private static Page page(Call call, View view, Space space, RangeRequest request) {
    KeyRange.Segment segment = request.range().segment();
    PageBuilder page = new PageBuilder(request.maxEntries(), request.maxBytes(), request.fetch());
    space.scan(
        view,
        request.range(),
        entry -> {
          call.requireActive();
          return (segment != null && !segment.contains(entry.key())) || page.offer(entry);
        });
    return page.build();
  }

  SpaceSize measure(Call call, TableRevision table, int number) {
    LongSummaryStatistics sizes = new LongSummaryStatistics();
    try (View view = store.view()) {
      space(view, table, number)
          .scan(
              view,
              new KeyRange.OfSpace(null, null),
              entry -> {
                call.requireActive();
                sizes.accept(EntryHeader.sizeIn(entry.value()));
                return true;
              });
    }
    return new SpaceSize(sizes.getCount(), sizes.getSum());
  }

  CommitOutcome commit(Call call, Batch batch) {
    List<Bytes> tables = batch.tables().stream().map(table -> Layout.table(table.table())).toList();
    List<Bytes> keys =
        batch.changes().stream()
            .map(change -> lockName(change.table(), change.space(), change.key()))
            .toList();
    return locks.holding(call, tables, keys, () -> store.read(view -> apply(call, view, batch)));
  }

  /** Names an entry without its space's ID, which can be trusted only under the table's lock. */
  private static Bytes lockName(TableId table, int space, EntryKey key) {
    return Layout.table(table).concat(Layout.number(space)).concat(key.joined());
  }

  private CommitOutcome apply(Call call, View view, Batch batch) {
    Fenced fenced = Fenced.in(view, batch.tables());
    if (fenced.stale() != null) {
      return fenced.stale();
    }
    ResultLimit limit = new ResultLimit();
    CommitOutcome outcome =
        batch.evaluate(change -> {
          Space space = fenced.space(change.table(), change.space());
          boolean blind = change.expectation().equals(Expectation.any()) && !change.wantOld();
          return blind ? null : counted(limit, space.get(view, change.key()));
        });
    if (outcome instanceof CommitOutcome.Applied) {
      write(call, writes(fenced, batch.writeId(), batch.changes()));
    }
    return outcome;
  }

  private static List<Write> writes(Fenced fenced, WriteId id, List<Change> changes) {
    List<Write> writes = new ArrayList<>();
    for (Change change : changes) {
      Space space = fenced.space(change.table(), change.space());
      switch (change.kind()) {
        case PUT -> writes.add(space.put(change.key(), id, Objects.requireNonNull(change.value())));
        case DELETE -> writes.add(new Write(space.key(change.key()), null));
        // The entry is durable: its writer held the lock until then, or has stopped the store.
        case CHECK -> {}
      }
    }
    return writes;
  }

  int load(Call call, TableRevision table, int number, List<Entry> entries) {
    List<Bytes> loaded =
        entries.stream().map(entry -> lockName(table.table(), number, entry.key())).toList();
    return locks.holding(
        call,
        List.of(Layout.table(table.table())),
        loaded,
        () -> {
          Space target = store.read(view -> space(view, table, number));
          List<Write> puts =
              entries.stream()
                  .map(entry -> target.put(entry.key(), entry.writeId(), entry.value()))
                  .toList();
          write(call, puts);
          return puts.size();
        });
  }

  private void write(Call call, List<Write> writes) {
    if (!writes.isEmpty()) {
      call.beginWrite();
      store.write(writes);
    }
  }
}
