package io.stillpoint.cassandra.storage;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.cassandra.commit.DerivedWrite;
import io.stillpoint.cassandra.commit.Intent;
import io.stillpoint.cassandra.layout.RowKey;
import io.stillpoint.cassandra.layout.StoredRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Turns changes into intents: each primary change locks its row, and each derived change joins the
 * intent of its owner. Not thread-safe.
 */
final class IntentBuilder {
  private record Owner(TableId table, EntryKey key) {}

  private final Tables tables;
  private final int outboxLane;
  private final Map<RowKey, Intent> intents = new TreeMap<>();
  private final Map<Owner, Intent> owners = new HashMap<>();
  private final Map<TableId, Intent> firstOfTable = new HashMap<>();

  IntentBuilder(Tables tables, int outboxLane) {
    this.tables = tables;
    this.outboxLane = outboxLane;
  }

  /** Adds a change. An owner must be added before the changes that derive from it. */
  void add(Change change, WriteId writeId) {
    RowKey row =
        change.space() == Spaces.PENDING
            ? new RowKey(
                tables.space(change.table(), Spaces.PENDING).lane(outboxLane),
                change.key().joined())
            : tables.row(change);
    Bytes cell = change.value() == null ? Bytes.EMPTY : StoredRow.encode(writeId, change.value());
    if (!Spaces.isDerived(change.space())) {
      Intent intent = new Intent(row, change.kind(), cell, new ArrayList<>());
      intents.put(row, intent);
      firstOfTable.putIfAbsent(change.table(), intent);
      owners.merge(
          new Owner(change.table(), change.key()),
          intent,
          (old, added) -> change.space() == Spaces.ITEMS ? added : old);
    } else {
      lockOwner(change)
          .derived()
          .add(new DerivedWrite(row, cell, phase(change.space()), DerivedWrite.LOCK_TIME));
    }
  }

  /**
   * Returns the intent of a change's owner. If the batch does not change the owner, it locks that
   * item.
   */
  Intent lockOwner(Change change) {
    return owners.computeIfAbsent(
        new Owner(change.table(), change.owner()),
        absent -> lockOnly(absent.table(), Spaces.ITEMS, absent.key()));
  }

  /**
   * Adds the deletion of one version of a queue entry. The version's own timestamp orders it, so
   * any lock of the table can carry it through the fence.
   */
  void addConsumed(Change delete, StoredRow version, WriteId writeId) {
    if (version.cell() == null) {
      return;
    }
    Intent carrier =
        firstOfTable.computeIfAbsent(
            delete.table(),
            table -> lockOnly(table, Spaces.TOKENS, new EntryKey(writeId.bytes(), Bytes.EMPTY)));
    carrier
        .derived()
        .add(
            new DerivedWrite(
                version.key(), Bytes.EMPTY, phase(delete.space()), version.writeTime()));
  }

  /** Orders queues first: a swap that sees a changed index entry must also find its dirty key. */
  private static int phase(int space) {
    return Spaces.isQueue(space) ? 0 : 1;
  }

  private Intent lockOnly(TableId table, int space, EntryKey key) {
    return intents.computeIfAbsent(
        tables.space(table, space).row(key),
        row -> new Intent(row, Change.Kind.CHECK, Bytes.EMPTY, new ArrayList<>()));
  }

  /** Returns the intents, sorted by row. */
  List<Intent> build() {
    return List.copyOf(intents.values());
  }
}
