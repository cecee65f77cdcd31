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
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.cassandra.catalog.OutboxLanes;
import io.stillpoint.cassandra.commit.CommitProtocol;
import io.stillpoint.cassandra.commit.Intent;
import io.stillpoint.cassandra.layout.RowKey;
import io.stillpoint.cassandra.layout.StoredRow;
import io.stillpoint.support.concurrent.Lookups;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Commits batches and bulk loads through the {@link CommitProtocol}. Thread-safe.
 *
 * <p>A derived entry, such as an index entry, is never locked. The lock of its <em>owner</em>,
 * usually the item that it derives from, protects it.
 */
record BatchWriter(PointReader points, CommitProtocol protocol, OutboxLanes lanes) {
  private static final int LOAD_ITEMS = 100;
  private static final long LOAD_BYTES = 1 << 20;

  /** How a change takes part in the protocol. */
  private enum Role {
    /** Locks its own row, as the write of an item does. */
    LOCKED,
    /** Is written under its owner's lock. */
    DERIVED,
    /** A check of an entry that is not derived, but names another as its owner. Locks that one. */
    GUARDED,
    /** Deletes the version of a queue entry that a read found before the commit. */
    CONSUMED;

    static Role of(Change change) {
      boolean check = change.kind() == Change.Kind.CHECK;
      if (!Spaces.isDerived(change.space())) {
        return check && !change.owner().equals(change.key()) ? GUARDED : LOCKED;
      } else if (Spaces.isQueue(change.space()) && change.kind() == Change.Kind.DELETE) {
        return CONSUMED;
      } else if (check || needsEntry(change)) {
        throw new UnsupportedException(
            "The cassandra backend cannot check an entry of derived space "
                + change.space()
                + ". Check its owner.");
      }
      return DERIVED;
    }
  }

  /**
   * Returns {@code Applied}, or a {@code Mismatch} for which the caller must still check the
   * revisions.
   */
  CommitOutcome commit(Tables tables, Batch batch, Deadline deadline) {
    IntentBuilder intents = new IntentBuilder(tables, lanes.own());
    Map<Role, List<Change>> changes =
        batch.changes().stream().collect(Collectors.groupingBy(Role::of));
    List<Change> owners = changes.getOrDefault(Role.LOCKED, List.of());
    List<Change> derived = changes.getOrDefault(Role.DERIVED, List.of());
    List<Change> guarded = changes.getOrDefault(Role.GUARDED, List.of());
    List<Change> consumed = changes.getOrDefault(Role.CONSUMED, List.of());

    // The owners come first, because the other changes join their intents.
    owners.forEach(change -> intents.add(change, batch.writeId()));
    derived.forEach(change -> intents.add(change, batch.writeId()));
    guarded.forEach(intents::lockOwner);
    Map<RowKey, StoredRow> rows = read(tables, consumed, deadline);
    consumed.forEach(delete ->
        intents.addConsumed(delete, Lookups.require(rows, tables.row(delete)), batch.writeId()));

    List<Intent> planned = intents.build();
    if (planned.size() == 1 && owners.size() == 1 && guarded.isEmpty() && consumed.isEmpty()) {
      return commitRow(tables, batch, owners.get(0), planned.get(0), deadline);
    }

    // Each attempt adds the locked and guarded rows to the map, while it holds the locks. The
    // outcome is therefore evaluated on what the last attempt saw.
    Function<Change, Entry> current =
        change -> needsEntry(change) ? Lookups.require(rows, tables.row(change)).entry() : null;
    Set<RowKey> wanted =
        batch.changes().stream()
            .filter(BatchWriter::needsEntry)
            .map(tables::row)
            .collect(Collectors.toSet());
    protocol.commitIf(
        tables.revisions(),
        planned,
        wanted,
        locked -> {
          rows.putAll(locked);
          rows.putAll(read(tables, guarded, deadline));
          return batch.evaluate(current) instanceof CommitOutcome.Applied;
        },
        deadline);
    return batch.evaluate(current);
  }

  /** Commits a batch whose other changes all derive from one change, the owner. */
  private CommitOutcome commitRow(
      Tables tables, Batch batch, Change owner, Intent intent, Deadline deadline) {
    StoredRow old =
        protocol
            .commitRow(tables.revisions(), intent, owner.expectation(), owner.wantOld(), deadline)
            .get(intent.row());
    return old == null
        ? CommitOutcome.Applied.WITHOUT_OLD
        : batch.evaluate(change -> needsEntry(change) ? old.entry() : null);
  }

  /** Returns whether the current entry must be read, to return it or to test an expectation. */
  private static boolean needsEntry(Change change) {
    return change.wantOld() || !change.expectation().equals(Expectation.any());
  }

  private Map<RowKey, StoredRow> read(Tables tables, List<Change> changes, Deadline deadline) {
    return points.read(
        tables,
        changes.stream()
            .map(change -> new ReadKey(change.table(), change.space(), change.key()))
            .toList(),
        true,
        deadline);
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
      IntentBuilder intents = new IntentBuilder(tables, lanes.own());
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
        .forEach((into, entry) ->
            puts.add(
                Change.put(table, into, entry.key(), Expectation.any(), entry.value())
                    .ownedBy(item.key())));
    return puts;
  }
}
