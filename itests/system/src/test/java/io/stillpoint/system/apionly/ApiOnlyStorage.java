package io.stillpoint.system.apionly;

import io.stillpoint.api.backend.Limits;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.SpaceSize;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Just enough of a storage engine to pass the server's compatibility check. */
final class ApiOnlyStorage implements StorageEngine {
  private final Limits limits;
  private final Map<TableId, StoredTable> tables = new HashMap<>();
  private final Map<TableId, Map<Integer, NavigableMap<EntryKey, Entry>>> entries = new HashMap<>();
  private String deployment;

  ApiOnlyStorage(int slots) {
    limits = new Limits(6_000, 64L << 20, 0, 0, slots, slots);
  }

  @Override
  public synchronized String join(String joining, Deadline deadline) {
    deployment = deployment == null ? joining : deployment;
    return deployment;
  }

  @Override
  public synchronized StoredTable create(NewTable table, Deadline deadline) {
    for (StoredTable other : tables.values()) {
      if (!other.id().equals(table.id())
          && other.account().equals(table.account())
          && other.name().equals(table.name())) {
        throw new TableInUseException(table.name());
      }
    }
    entries.putIfAbsent(table.id(), new HashMap<>());
    return tables.computeIfAbsent(table.id(), id -> StoredTable.created(table));
  }

  @Override
  public synchronized Optional<StoredTable> describe(TableId table, Deadline deadline) {
    return Optional.ofNullable(tables.get(table));
  }

  @Override
  public synchronized List<StoredTable> tables(Deadline deadline) {
    return List.copyOf(tables.values());
  }

  private StoredTable require(TableId id) {
    return describe(id, null).orElseThrow(() -> new TableNotFoundException(id.toString()));
  }

  @Override
  public synchronized StoredTable alter(
      TableId id, long expectedRevision, Bytes document, Set<Integer> spaces, Deadline deadline) {
    tables.put(id, require(id).altered(expectedRevision, document, spaces));
    entries.get(id).keySet().retainAll(spaces);
    return tables.get(id);
  }

  @Override
  public synchronized Optional<StoredTable> delete(TableRevision table, Deadline deadline) {
    tables.remove(require(table.table()).deleting(table.revision()).id());
    entries.remove(table.table());
    return Optional.empty();
  }

  private NavigableMap<EntryKey, Entry> space(TableId table, int space) {
    if (!require(table).spaces().contains(space)) {
      throw new InternalException("no space " + space);
    }
    return entries.get(table).computeIfAbsent(space, number -> new TreeMap<>());
  }

  private TableId fenced(TableRevision planned) {
    CommitOutcome.Stale stale = planned.fence(tables.get(planned.table()));
    if (stale != null) {
      throw stale.exception();
    }
    return planned.table();
  }

  private synchronized <T> CompletionStage<T> call(Deadline deadline, Supplier<T> work) {
    try {
      if (deadline.hasPassed()) {
        throw new TransientException("the deadline passed");
      }
      return CompletableFuture.completedFuture(work.get());
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public CompletionStage<List<Entry>> read(
      List<TableRevision> planned, List<ReadKey> keys, boolean consistent, Deadline deadline) {
    return call(
        deadline,
        () -> {
          planned.forEach(this::fenced);
          return keys.stream().map(key -> space(key.table(), key.space()).get(key.key())).toList();
        });
  }

  @Override
  public CompletionStage<Page> range(RangeRequest request, Deadline deadline) {
    return call(
        deadline,
        () -> {
          KeyRange range = request.range();
          NavigableMap<EntryKey, Entry> all = space(fenced(request.table()), request.space());
          return Page.of(
              (range.backwards() ? all.descendingMap() : all)
                  .values().stream()
                      .filter(each -> each.key().compareTo(range.first()) >= 0)
                      .filter(each -> range.end() == null || each.key().compareTo(range.end()) < 0)
                      .filter(
                          each -> range.segment() == null || range.segment().contains(each.key()))
                      .toList(),
              request);
        });
  }

  @Override
  public CompletionStage<CommitOutcome> commit(Batch batch, Deadline deadline) {
    return call(deadline, () -> apply(batch));
  }

  private CommitOutcome apply(Batch batch) {
    batch.requireWithin(6_000, 64L << 20);
    for (TableRevision planned : batch.tables()) {
      CommitOutcome.Stale stale = planned.fence(tables.get(planned.table()));
      if (stale != null) {
        return stale;
      }
    }
    CommitOutcome outcome =
        batch.evaluate(each -> space(each.table(), each.space()).get(each.key()));
    if (outcome instanceof CommitOutcome.Applied) {
      for (Change change : batch.changes()) {
        NavigableMap<EntryKey, Entry> space = space(change.table(), change.space());
        if (change.kind() == Change.Kind.PUT) {
          space.put(change.key(), new Entry(change.key(), batch.writeId(), change.value()));
        } else if (change.kind() == Change.Kind.DELETE) {
          space.remove(change.key());
        }
      }
    }
    return outcome;
  }

  @Override
  public synchronized void load(
      TableRevision table, int space, List<Entry> loaded, Deadline deadline) {
    NavigableMap<EntryKey, Entry> target = space(fenced(table), space);
    loaded.forEach(entry -> target.put(entry.key(), entry));
  }

  @Override
  public synchronized SpaceSize measure(TableRevision table, int space, Deadline deadline) {
    return SpaceSize.of(space(fenced(table), space).values());
  }

  @Override
  public Limits limits() {
    return limits;
  }

  @Override
  public void abort() {}
}
