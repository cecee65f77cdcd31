package io.stillpoint.tck.model;

import static io.stillpoint.tck.harness.ContractAssertions.requireEqual;
import static io.stillpoint.tck.harness.ContractAssertions.requireSameList;

import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.tck.harness.Drain;
import io.stillpoint.tck.harness.Model;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An open snapshot, and what the model held when it was opened. Reads the items last. */
public final class CheckedSnapshot implements AutoCloseable {
  private final TableSnapshot snapshot;
  private final StoredTable table;
  private final boolean anyOrder;
  private final List<Entry> items;
  private final List<Entry> read = new ArrayList<>();
  private int space;
  private List<Entry> expected;
  private @Nullable EntryCursor cursor;

  /** Opens a snapshot, of which {@code firstSpace} is read before the items. */
  public CheckedSnapshot(
      SnapshotEngine engine, Model model, TableId id, int firstSpace, boolean anyOrder) {
    this.anyOrder = anyOrder;
    table = model.table(id);
    space = firstSpace;
    expected = List.copyOf(model.space(id, firstSpace).values());
    items = List.copyOf(model.space(id, Spaces.ITEMS).values());
    snapshot = engine.openTableSnapshot(table.account(), table.name(), Model.deadline());
  }

  private EntryCursor cursor() {
    if (cursor == null) {
      requireEqual(
          "CONF-6/model-snapshot",
          "a snapshot has the record of its open call",
          table,
          snapshot.table());
      if (space == Spaces.ITEMS) {
        cursor = anyOrder ? snapshot.itemsInAnyOrder() : snapshot.items();
      } else {
        cursor = snapshot.entries(space);
      }
    }
    return cursor;
  }

  /** Reads an entry, and checks it at once, because the snapshot may expire before its end. */
  public void readOne() {
    Entry entry = cursor().next();
    if (entry != null) {
      int index = Collections.binarySearch(expected, entry, Comparator.comparing(Entry::key));
      requireSameList(
          "CONF-6/model-snapshot",
          "a snapshot returns space " + space + " as of its open call",
          index < 0 ? List.of() : List.of(expected.get(index)),
          List.of(entry));
      read.add(entry);
    }
  }

  /** Finishes the first space, and reads one item. */
  void advanceToItems() {
    if (space != Spaces.ITEMS) {
      finishSpace();
      space = Spaces.ITEMS;
      expected = items;
    }
    readOne();
  }

  /** Reads the rest, and fails the test unless nothing was missing or changed. */
  public void finish() {
    advanceToItems();
    finishSpace();
  }

  private void finishSpace() {
    try (EntryCursor open = cursor()) {
      read.addAll(Drain.all(open, "space " + space));
    }
    if (space != Spaces.ITEMS || anyOrder || !snapshot.keyOrdered()) {
      read.sort(Comparator.comparing(Entry::key));
    }
    requireSameList(
        "CONF-6/model-snapshot",
        "a snapshot returns space " + space + " as of its open call",
        expected,
        read);
    read.clear();
    cursor = null;
  }

  @Override
  public void close() {
    snapshot.close();
  }
}
