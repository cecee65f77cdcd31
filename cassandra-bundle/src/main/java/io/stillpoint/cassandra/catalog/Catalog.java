package io.stillpoint.cassandra.catalog;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.cassandra.catalog.CatalogRows.RowName;
import io.stillpoint.cassandra.catalog.CatalogRows.Update;
import io.stillpoint.cassandra.cql.Database;
import io.stillpoint.cassandra.cql.KeyedLocks;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Creates and changes table records. A change stores the new record as pending, fences the writers
 * of the old revision, and then promotes the record. Any server that finds a pending record can
 * complete the change. Thread-safe.
 */
public final class Catalog {
  /** How long a server may take to promote its own change before others do. */
  private static final Duration PROMOTION_WAIT = Duration.ofMillis(300);

  private final Database database;
  private final CatalogRows rows;
  private final TablePool pool;
  private final BiConsumer<TableRecord, Deadline> fence;
  private final KeyedLocks<RowName> locks = new KeyedLocks<>();
  private final SecureRandom random = new SecureRandom();

  /**
   * Creates a catalog.
   *
   * @param fence returns once no write that checked the table's earlier revision can take effect
   */
  public Catalog(
      Database database,
      CatalogRows rows,
      TablePool pool,
      BiConsumer<TableRecord, Deadline> fence) {
    this.database = database;
    this.rows = rows;
    this.pool = pool;
    this.fence = fence;
  }

  /** Implements {@link StorageEngine#join}. */
  public String join(String deployment, Deadline deadline) {
    if (rows.get(RowName.DEPLOYMENT, deadline) == null) {
      rows.applyOnce(
          List.of(new Update(RowName.DEPLOYMENT, null, Bytes.utf8(deployment))), deadline);
    }
    return rows.get(RowName.DEPLOYMENT, deadline).utf8();
  }

  /** Implements {@link StorageEngine#create}. */
  public StoredTable create(NewTable request, Deadline deadline) {
    StoredTable table = StoredTable.created(request);
    return database.contend(
        deadline,
        () -> {
          TableRecord existing = find(table.id(), deadline);
          if (existing != null) {
            return Optional.of(existing.table());
          }
          return locks.withLocks(List.of(RowName.POOL), deadline, () -> insert(table, deadline))
              ? Optional.of(table)
              : Optional.empty();
        });
  }

  private boolean insert(StoredTable table, Deadline deadline) {
    Bytes id = Bytes.utf8(table.id().toString());
    Bytes holder = rows.get(RowName.reservation(table), deadline);
    if (holder != null && !holder.equals(id)) {
      throw new TableInUseException("Table " + table.name() + " already exists.");
    }
    Bytes lastRevision = rows.get(RowName.deleted(table.id()), deadline);
    if (lastRevision != null && Long.parseLong(lastRevision.utf8()) >= table.revision()) {
      throw new TableInUseException(
          "Table " + table.name() + " was deleted, and its ID needs a higher revision.");
    }
    TablePool.Assignment assignment = pool.assign(table, Map.of(), deadline);
    TableRecord record =
        new TableRecord(table, random.nextLong(), assignment.placements(), false, 0, 0);
    List<Update> updates = new ArrayList<>();
    updates.add(new Update(RowName.table(table.id()), null, record.encode()));
    updates.add(new Update(RowName.reservation(table), null, id));
    updates.add(new Update(RowName.deleted(table.id()), lastRevision, null));
    updates.addAll(assignment.updates());
    return rows.apply(updates, deadline);
  }

  /**
   * Returns a table's record after completing any pending change, or null if the table does not
   * exist.
   */
  public @Nullable TableRecord find(TableId id, Deadline deadline) {
    TableRecord record = rows.table(id, deadline);
    return record == null || !record.pending()
        ? record
        : locks.withLocks(List.of(RowName.table(id)), deadline, () -> settle(id, deadline));
  }

  /** Implements {@link StorageEngine#tables}. */
  public List<StoredTable> tables(Deadline deadline) {
    return rows.tables(deadline).stream()
        .map(record -> record.pending() ? find(record.table().id(), deadline) : record)
        .filter(Objects::nonNull)
        .map(TableRecord::table)
        .sorted(Comparator.comparing(StoredTable::account).thenComparing(StoredTable::name))
        .toList();
  }

  /**
   * Changes a table and fences its previous revision.
   *
   * @param dropDelay the time before removed data may be dropped
   * @throws OutcomeUnknownException if the table may have been changed
   */
  public StoredTable change(
      TableId id, UnaryOperator<StoredTable> change, Duration dropDelay, Deadline deadline) {
    return locks.withLocks(
        List.of(RowName.table(id)),
        deadline,
        () -> database.contend(deadline, () -> tryChange(id, change, dropDelay, deadline)));
  }

  private Optional<StoredTable> tryChange(
      TableId id, UnaryOperator<StoredTable> change, Duration dropDelay, Deadline deadline) {
    TableRecord old = settle(id, deadline);
    if (old == null) {
      throw new TableNotFoundException("Table " + id + " does not exist.");
    }
    StoredTable next = change.apply(old.table());
    if (next.equals(old.table()) || replace(old, next, dropDelay, deadline)) {
      return Optional.of(next);
    }
    return Optional.empty();
  }

  private boolean replace(
      TableRecord old, StoredTable next, Duration dropDelay, Deadline deadline) {
    TablePool.Assignment assignment = pool.assign(next, old.placements(), deadline);
    TableRecord pending =
        new TableRecord(
            next,
            old.baseId(),
            assignment.placements(),
            true,
            System.currentTimeMillis() + dropDelay.toMillis(),
            random.nextLong());
    List<Update> updates = new ArrayList<>(List.of(Update.of(old, pending)));
    updates.addAll(assignment.updates());
    if (!rows.apply(updates, deadline)) {
      return false;
    }
    try {
      promote(pending, deadline);
      return true;
    } catch (TransientException e) {
      throw new OutcomeUnknownException(
          "The change to table " + next.name() + " is not complete yet. " + e.getMessage(), e);
    }
  }

  private @Nullable TableRecord settle(TableId id, Deadline deadline) {
    Deadline takeover = Deadline.after(PROMOTION_WAIT);
    for (int polls = 0; ; polls++) {
      TableRecord record = rows.table(id, deadline);
      if (record == null || !record.pending()) {
        return record;
      }
      if (takeover.hasPassed()) {
        promote(record, deadline);
      } else {
        database.backOff(polls, deadline);
      }
    }
  }

  private void promote(TableRecord pending, Deadline deadline) {
    fence.accept(pending, deadline);
    rows.applyOnce(List.of(Update.of(pending, pending.promoted())), deadline);
  }

  /**
   * Records that the data of a record's removed spaces is gone. Does nothing if the record has
   * changed.
   */
  void completeDrop(TableRecord record, Deadline deadline) {
    StoredTable table = record.table();
    rows.applyOnce(
        record.isDeleting()
            ? List.of(
                Update.of(record, null),
                new Update(RowName.reservation(table), Bytes.utf8(table.id().toString()), null),
                new Update(
                    RowName.deleted(table.id()), null, Bytes.utf8(Long.toString(table.revision()))))
            : List.of(Update.of(record, record.withoutRemovedSpaces())),
        deadline);
  }
}
