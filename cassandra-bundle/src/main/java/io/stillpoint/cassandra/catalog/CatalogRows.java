package io.stillpoint.cassandra.catalog;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.cassandra.cql.Cql;
import io.stillpoint.cassandra.cql.Database;
import io.stillpoint.cassandra.cql.KeyedLocks;
import io.stillpoint.cassandra.cql.Request;
import io.stillpoint.cassandra.layout.Schema;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reads and conditionally updates the catalog. It is one partition, so that a lightweight
 * transaction can change several rows. Thread-safe.
 */
public final class CatalogRows {
  private static final Cql SELECT =
      Cql.plain("read catalog", "SELECT value FROM %s WHERE k = ? AND kind = ? AND name = ?");
  private static final Cql LIST =
      Cql.plain("list catalog", "SELECT value FROM %s WHERE k = ? AND kind = ?");
  private static final Cql UPDATE =
      Cql.lwt(
          "change catalog",
          "UPDATE %s SET value = ? WHERE k = ? AND kind = ? AND name = ? IF value = ?");
  private static final int PARTITION = 0;
  private static final String TABLE = "table";

  /** Identifies a row. */
  record RowName(String kind, String name) {
    static final RowName DEPLOYMENT = new RowName("instance", "cluster");
    static final RowName POOL = new RowName("instance", "pool");
    static final RowName LANES = new RowName("instance", "lanes");

    static RowName table(TableId id) {
      return new RowName(TABLE, id.toString());
    }

    /** Returns the row that reserves a table's name. */
    static RowName reservation(StoredTable table) {
      return new RowName("name", table.account() + "/" + table.name());
    }

    /** Returns the row that holds a deleted table's last revision. */
    static RowName deleted(TableId id) {
      return new RowName("deleted", id.toString());
    }
  }

  /** Replaces an expected value. Null stands for an absent row. */
  record Update(RowName key, @Nullable Bytes expected, @Nullable Bytes value) {
    static Update of(TableRecord old, @Nullable TableRecord next) {
      return new Update(
          RowName.table(old.table().id()), old.encode(), next == null ? null : next.encode());
    }

    private Request request() {
      return UPDATE.on(Schema.CATALOG, value, PARTITION, key.kind(), key.name(), expected);
    }
  }

  private final Database database;
  private final KeyedLocks<Integer> locks = new KeyedLocks<>();

  public CatalogRows(Database database) {
    this.database = database;
  }

  CompletableFuture<Bytes> beginGet(RowName key, Deadline deadline) {
    return database
        .send(SELECT.on(Schema.CATALOG, PARTITION, key.kind(), key.name()), deadline)
        .thenApply(reply -> reply.remaining() == 0 ? null : Cql.blob(reply.one(), 0));
  }

  /** Returns a value, or null. */
  Bytes get(RowName key, Deadline deadline) {
    return Database.await(beginGet(key, deadline), deadline);
  }

  /** Returns a record, which may be pending, or null. */
  @Nullable TableRecord table(TableId id, Deadline deadline) {
    return TableRecord.decode(get(RowName.table(id), deadline));
  }

  List<TableRecord> tables(Deadline deadline) {
    List<TableRecord> records = new ArrayList<>();
    database
        .execute(LIST.on(Schema.CATALOG, PARTITION, TABLE), deadline)
        .currentPage()
        .forEach(row -> records.add(TableRecord.decode(Cql.blob(row, 0))));
    return records;
  }

  /**
   * Applies all updates or none.
   *
   * @param updates the first one's row reveals the outcome after a lost reply
   * @return false if a row did not have the expected value
   * @throws OutcomeUnknownException if the updates may have been applied
   */
  boolean apply(List<Update> updates, Deadline deadline) {
    Request request = Request.batch(updates.stream().map(Update::request).toList());
    return locks.withLocks(
        List.of(PARTITION),
        deadline,
        () -> {
          database.requireRunning(deadline);
          try {
            return database.execute(request, deadline).wasApplied();
          } catch (TransientException e) {
            return resolve(request, updates.get(0), deadline);
          }
        });
  }

  /** Applies an update that any server may make, so that it does not matter which one does. */
  void applyOnce(List<Update> updates, Deadline deadline) {
    Request request = Request.batch(updates.stream().map(Update::request).toList());
    locks.withLocks(
        List.of(PARTITION),
        deadline,
        () -> database.retrying(deadline, () -> database.execute(request, deadline)));
  }

  /**
   * Finds out whether a request whose reply was lost has been applied, by sending it again. If the
   * repeat is refused, either the original was applied or another server's change came first. The
   * first row's value tells which, unless it is neither the old nor the new one.
   */
  private boolean resolve(Request request, Update first, Deadline deadline) {
    try {
      if (database.retrying(deadline, () -> database.execute(request, deadline)).wasApplied()) {
        return true;
      }
      Bytes current = get(first.key(), deadline);
      if (Objects.equals(current, first.value())) {
        return true;
      } else if (Objects.equals(current, first.expected())) {
        return false;
      }
    } catch (TransientException e) {
      throw new OutcomeUnknownException("The catalog may have been changed. " + e.getMessage(), e);
    }
    throw new OutcomeUnknownException(
        "A reply was lost while another server changed the same catalog row.");
  }
}
