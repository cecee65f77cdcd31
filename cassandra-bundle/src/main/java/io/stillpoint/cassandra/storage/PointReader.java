package io.stillpoint.cassandra.storage;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.cassandra.commit.CommitProtocol;
import io.stillpoint.cassandra.commit.Intent;
import io.stillpoint.cassandra.cql.Database;
import io.stillpoint.cassandra.layout.RowKey;
import io.stillpoint.cassandra.layout.Space;
import io.stillpoint.cassandra.layout.StoredRow;
import io.stillpoint.support.concurrent.Lookups;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Reads entries by key. The caller checks the revisions afterward. Thread-safe. */
record PointReader(Database database, CommitProtocol protocol, OutboxReader outbox) {
  /** Reads each entry as of its own instant. */
  List<Entry> readEach(Tables tables, List<ReadKey> keys, boolean consistent, Deadline deadline) {
    List<RowKey> rows = keys.stream().map(tables::row).toList();
    return entries(rows, read(tables, keys, consistent, deadline));
  }

  /** Reads all entries except derived ones as of one instant, locking them only if necessary. */
  List<Entry> readAtomically(Tables tables, List<ReadKey> keys, Deadline deadline) {
    List<RowKey> rows = keys.stream().map(tables::row).toList();
    List<RowKey> primary =
        keys.stream()
            .filter(key -> !Spaces.isDerived(key.space()))
            .map(tables::row)
            .distinct()
            .sorted()
            .toList();
    Map<RowKey, StoredRow> found = read(tables, keys, true, deadline);
    if (primary.size() > 1 && !areUnchanged(primary, found, deadline)) {
      // The condition never holds, so this only locks the rows, reads them and releases them.
      found.putAll(
          protocol.commitIf(
              tables.revisions(),
              primary.stream().map(Intent::check).toList(),
              Set.copyOf(primary),
              locked -> false,
              deadline));
    }
    return entries(rows, found);
  }

  /**
   * Reads the rows again, and returns whether they all had their earlier state at one instant.
   *
   * <p>An entry with the same write ID in both reads was unchanged all the time in between. An
   * absent entry may have come and gone, so it is known to be absent only when it is read. Reading
   * it before the others puts that moment between their two reads. Two absent entries have no such
   * moment in common.
   */
  private boolean areUnchanged(
      List<RowKey> rows, Map<RowKey, StoredRow> before, Deadline deadline) {
    List<RowKey> absent =
        rows.stream().filter(row -> Lookups.require(before, row).cell() == null).toList();
    List<RowKey> present =
        rows.stream().filter(row -> Lookups.require(before, row).cell() != null).toList();
    return absent.size() <= 1
        && stillMatch(absent, before, deadline)
        && stillMatch(present, before, deadline);
  }

  private boolean stillMatch(List<RowKey> rows, Map<RowKey, StoredRow> before, Deadline deadline) {
    return protocol.read(rows, deadline).values().stream()
        .allMatch(row -> Objects.equals(row.cell(), Lookups.require(before, row.key()).cell()));
  }

  /** Returns a mutable map with a row for every key. */
  Map<RowKey, StoredRow> read(
      Tables tables, List<ReadKey> keys, boolean consistent, Deadline deadline) {
    List<RowKey> resolvingLocks = new ArrayList<>();
    List<RowKey> ignoringLocks = new ArrayList<>();
    Map<Space, List<EntryKey>> inOutbox = new HashMap<>();
    for (ReadKey key : keys) {
      if (key.space() == Spaces.PENDING) {
        // The partition of a change record depends on the server that wrote it, not on its key.
        inOutbox
            .computeIfAbsent(tables.space(key.table(), key.space()), space -> new ArrayList<>())
            .add(key.key());
      } else if (consistent && !Spaces.isDerived(key.space())) {
        resolvingLocks.add(tables.row(key));
      } else {
        // A derived row is never locked, and an eventually consistent read may miss a commit.
        ignoringLocks.add(tables.row(key));
      }
    }
    Map<RowKey, StoredRow> found = protocol.read(resolvingLocks, deadline);
    found.putAll(StoredRow.readAll(database, ignoringLocks, consistent, deadline));
    inOutbox.forEach(
        (space, queued) -> found.putAll(outbox.find(space, queued, consistent, deadline)));
    return found;
  }

  private static List<Entry> entries(List<RowKey> rows, Map<RowKey, StoredRow> found) {
    return rows.stream().map(row -> Lookups.require(found, row).entry()).toList();
  }
}
