package io.stillpoint.cassandra.storage;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.cassandra.commit.CommitProtocol;
import io.stillpoint.cassandra.commit.Intent;
import io.stillpoint.cassandra.cql.Database;
import io.stillpoint.cassandra.layout.RowKey;
import io.stillpoint.cassandra.layout.StoredRow;
import io.stillpoint.support.concurrent.Lookups;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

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
   * Reads the rows again. A write ID proves that an entry did not change in between, but an absent
   * entry may have come and gone. One absent entry is read first, and so defines the instant.
   */
  private boolean areUnchanged(
      List<RowKey> rows, Map<RowKey, StoredRow> before, Deadline deadline) {
    Map<Boolean, List<RowKey>> byAbsence =
        rows.stream()
            .collect(Collectors.partitioningBy(row -> Lookups.require(before, row).cell() == null));
    List<RowKey> absent = byAbsence.getOrDefault(true, List.of());
    List<RowKey> present = byAbsence.getOrDefault(false, List.of());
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
    Map<Boolean, List<RowKey>> heedsLocks =
        keys.stream()
            .filter(key -> key.space() != Spaces.PENDING)
            .collect(
                Collectors.partitioningBy(
                    key -> consistent && !Spaces.isDerived(key.space()),
                    Collectors.mapping(tables::row, Collectors.toList())));
    Map<RowKey, StoredRow> found =
        protocol.read(heedsLocks.getOrDefault(true, List.of()), deadline);
    found.putAll(
        StoredRow.readAll(
            database, heedsLocks.getOrDefault(false, List.of()), consistent, deadline));
    keys.stream()
        .filter(key -> key.space() == Spaces.PENDING)
        .collect(
            Collectors.groupingBy(
                key -> tables.space(key.table(), key.space()),
                Collectors.mapping(ReadKey::key, Collectors.toList())))
        .forEach((space, queued) -> found.putAll(outbox.find(space, queued, consistent, deadline)));
    return found;
  }

  private static List<Entry> entries(List<RowKey> rows, Map<RowKey, StoredRow> found) {
    return rows.stream().map(row -> Lookups.require(found, row).entry()).toList();
  }
}
