package io.stillpoint.cassandra.storage;

import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.error.UnsupportedException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.LoadedItem;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.cassandra.commit.CommitProtocol;
import io.stillpoint.cassandra.cql.Database;
import io.stillpoint.cassandra.layout.RowKey;
import io.stillpoint.cassandra.layout.StoredRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Commits batches and bulk loads through the {@link CommitProtocol}. Thread-safe. */
record BatchWriter(Database database, CommitProtocol protocol) {
  private static final int LOAD_ITEMS = 100;
  private static final long LOAD_BYTES = 1 << 20;

  /**
   * Returns {@code Applied}, or a {@code Mismatch} for which the caller must still check the
   * revisions.
   */
  CommitOutcome commit(Tables tables, Batch batch, Deadline deadline) {
    IntentBuilder intents = new IntentBuilder(tables);
    Map<Change, RowKey> checked = new IdentityHashMap<>();
    List<Change> derived = new ArrayList<>();
    List<Change> consumed = new ArrayList<>();
    for (Change change : batch.changes()) {
      boolean readsEntry = change.wantOld() || !change.expectation().equals(Expectation.any());
      if (readsEntry) {
        checked.put(change, tables.row(change));
      }
      if (!Spaces.isDerived(change.space())) {
        intents.add(change, batch.writeId());
      } else if (Spaces.isQueue(change.space()) && change.kind() == Change.Kind.DELETE) {
        consumed.add(change);
      } else if (readsEntry || change.kind() == Change.Kind.CHECK) {
        throw new UnsupportedException(
            "The cassandra backend cannot check an entry of derived space "
                + change.space()
                + ". Check its owner.");
      } else {
        derived.add(change);
      }
    }
    derived.forEach(change -> intents.add(change, batch.writeId()));
    Map<RowKey, StoredRow> queued =
        StoredRow.readAll(database, consumed.stream().map(tables::row).toList(), true, deadline);
    for (Change delete : consumed) {
      StoredRow version = queued.get(tables.row(delete));
      if (version.cell() != null) {
        intents.addConsumed(delete, version, batch.writeId());
      }
    }
    Function<Map<RowKey, StoredRow>, CommitOutcome> evaluate =
        locked ->
            batch.evaluate(
                change -> {
                  RowKey row = checked.get(change);
                  return row == null ? null : locked.getOrDefault(row, queued.get(row)).entry();
                });
    return evaluate.apply(
        protocol.commitIf(
            tables.revisions(),
            intents.build(),
            Set.copyOf(checked.values()),
            locked -> evaluate.apply(locked) instanceof CommitOutcome.Applied,
            deadline));
  }

  /**
   * Loads entries in small commits. Plain writes would be faster, but a late one could not be
   * fenced.
   */
  void load(Tables tables, int space, List<LoadedItem> items, Deadline deadline) {
    TableId table = tables.revisions().get(0).table();
    // The entries of one partition share their lightweight transactions if they are in the same
    // commit.
    Iterator<LoadedItem> sorted =
        items.stream().sorted(Comparator.comparing(item -> item.item().key())).iterator();
    for (boolean first = true; sorted.hasNext(); first = false) {
      IntentBuilder intents = new IntentBuilder(tables);
      long bytes = 0;
      for (int count = 0; count < LOAD_ITEMS && bytes < LOAD_BYTES && sorted.hasNext(); count++) {
        LoadedItem item = sorted.next();
        for (Change put : puts(table, space, item)) {
          intents.add(put, item.item().writeId());
          bytes += put.bytes();
        }
      }
      try {
        protocol.commitIf(tables.revisions(), intents.build(), Set.of(), locked -> true, deadline);
      } catch (TransientException e) {
        throw first
            ? e
            : new OutcomeUnknownException("Only some entries were loaded. " + e.getMessage(), e);
      }
    }
  }

  private static List<Change> puts(TableId table, int space, LoadedItem loaded) {
    Entry item = loaded.item();
    List<Change> puts = new ArrayList<>();
    puts.add(Change.put(table, space, item.key(), Expectation.any(), item.value()));
    loaded
        .derived()
        .forEach(
            (into, entry) ->
                puts.add(
                    Change.put(table, into, entry.key(), Expectation.any(), entry.value())
                        .ownedBy(item.key())));
    return puts;
  }
}
