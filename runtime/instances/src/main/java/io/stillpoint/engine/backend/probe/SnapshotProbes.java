package io.stillpoint.engine.backend.probe;

import static io.stillpoint.engine.backend.probe.TableReader.requireSame;
import static io.stillpoint.engine.backend.probe.WrongAnswerException.require;

import io.stillpoint.api.error.LimitExceededException;
import io.stillpoint.api.error.UnsupportedException;
import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.format.table.SystemTables;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tests snapshots, unless the backend has none or backups hold all its permits. Methods block.
 *
 * @param snapshots null if the backend has registered no such service
 */
record SnapshotProbes(@Nullable SnapshotEngine snapshots, Deadline deadline) {
  void readProbeTable() {
    withSnapshot(
        ProbeTables.REFERENCE,
        snapshot -> {
          require(
              snapshot.table().document().equals(ProbeTables.SEALED),
              "a snapshot had the wrong table definition");
          boolean ordered = snapshot.keyOrdered();
          requireSame(
              ProbeData.entries(ProbeData.INDEX), drain(snapshot.entries(ProbeData.INDEX), false));
          requireSame(ProbeData.entries(Spaces.ITEMS), drain(snapshot.items(), ordered));
        });
  }

  /** Requires that a snapshot misses later writes. The table must hold nothing but the scratch. */
  void requireIsolation(String table, Scratch scratch) {
    List<Entry> before = scratch.entries(Spaces.ITEMS);
    withSnapshot(
        table,
        snapshot -> {
          scratch.commit(scratch.put(scratch.item("after the snapshot")));
          requireSame(before, drain(snapshot.itemsInAnyOrder(), false));
        });
  }

  private void withSnapshot(String table, Consumer<TableSnapshot> test) {
    if (snapshots == null) {
      return;
    }
    TableSnapshot snapshot;
    try {
      snapshot = snapshots.openTableSnapshot(SystemTables.ACCOUNT, table, deadline);
    } catch (UnsupportedException | LimitExceededException e) {
      return;
    }
    try (snapshot) {
      test.accept(snapshot);
    }
  }

  private static List<Entry> drain(EntryCursor cursor, boolean ordered) {
    TableReader.Found found = new TableReader.Found();
    try (cursor) {
      for (Entry entry = cursor.next(); entry != null; entry = cursor.next()) {
        found.add(entry);
      }
    }
    if (!ordered) {
      found.entries.sort(Comparator.comparing(Entry::key));
    }
    return found.entries;
  }
}
