package io.stillpoint.mongodb.catalog;

import static io.stillpoint.mongodb.database.Database.CATALOG;
import static io.stillpoint.mongodb.database.Documents.document;

import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.mongodb.database.Call;
import io.stillpoint.mongodb.database.Database;
import io.stillpoint.mongodb.database.DocumentReader;
import io.stillpoint.mongodb.database.ShardKey;
import io.stillpoint.mongodb.database.Transaction;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.bson.BsonDocument;

/**
 * Reads and changes the catalog collection. Each change is one transaction that includes the
 * table's fence.
 *
 * <p>A table has two documents: its {@link TableRecord}, and one that reserves its name. A deleted
 * table leaves a deleted-table record, which rejects a delayed retry of its creation. Thread-safe.
 * Use it on worker threads.
 */
public final class Catalog {
  private final Database database;

  public Catalog(Database database) {
    this.database = database;
  }

  /** Returns a table's record, even while it is DELETING. */
  public static Optional<TableRecord> find(DocumentReader reader, TableId table) {
    return reader.findById(CATALOG, TableRecord.documentId(table)).map(TableRecord::decode);
  }

  /** Returns the record of the table that has a name. */
  public static Optional<TableRecord> findByName(
      DocumentReader reader, String account, String name) {
    return reader
        .findById(CATALOG, nameId(account, name))
        .flatMap(reserved -> find(reader, TableId.of(reserved.getString("table").getValue())));
  }

  /** Returns all records, in no particular order. */
  public static List<TableRecord> list(DocumentReader reader) {
    return reader.findAll(CATALOG, document("$regex", "^table:")).stream()
        .map(TableRecord::decode)
        .toList();
  }

  private static String nameId(String account, String name) {
    return "name:" + account + "/" + name;
  }

  private static String deletedTableId(TableId table) {
    return "deleted:" + table;
  }

  /** Creates a table with its collection, or returns the table that already has the ID. */
  public StoredTable create(NewTable request, Call<?> call) {
    if (!database.isSharded()) {
      return create(request, TableRecord.newCollectionName(request.id()), call);
    }
    // Checks first, so that a request that must fail creates no collection.
    return database
        .read(true, call.deadline(), view -> findOrRequireFree(view, request))
        .map(TableRecord::table)
        .orElseGet(() ->
            create(
                request, new Reservations(database).reserve(request.id(), call.deadline()), call));
  }

  private StoredTable create(NewTable request, String collection, Call<?> call) {
    TableRecord record =
        TableRecord.created(request, collection, Fence.stripesFor(database.shards()));
    return database
        .transact(
            call,
            transaction ->
                findOrRequireFree(transaction, request)
                    .orElseGet(() -> insert(transaction, record)))
        .table();
  }

  /**
   * Returns the table that has the request's ID. If there is none, checks that it may be created.
   */
  private static Optional<TableRecord> findOrRequireFree(DocumentReader reader, NewTable request) {
    Optional<TableRecord> created = find(reader, request.id());
    if (created.isPresent()) {
      return created;
    }
    String nameId = nameId(request.account(), request.name());
    Map<String, BsonDocument> existing =
        reader.findByIds(CATALOG, List.of(Database.LAYOUT, nameId, deletedTableId(request.id())));
    if (!existing.containsKey(Database.LAYOUT)) {
      throw new TransientException("The database was dropped while in use.");
    }
    if (existing.containsKey(nameId)) {
      throw new TableInUseException("Table already exists: " + request.name());
    }
    BsonDocument deletedTable = existing.get(deletedTableId(request.id()));
    if (deletedTable != null
        && deletedTable.getNumber("revision").longValue() >= request.revision()) {
      throw new TableInUseException(
          "Table " + request.name() + " was deleted after this request was made.");
    }
    return Optional.empty();
  }

  private static TableRecord insert(Transaction transaction, TableRecord record) {
    StoredTable table = record.table();
    if (ShardKey.isUsedBy(record.collection())) {
      Reservations.claim(transaction, table.id(), record.collection());
    }
    BsonDocument name =
        document("_id", nameId(table.account(), table.name()), "table", table.id().toString());
    transaction.insert(CATALOG, List.of(record.encode(), name));
    Fence.create(transaction, record);
    return record;
  }

  /**
   * Changes a table's definition or state, and moves its fence.
   *
   * @param change computes the new table or throws; may run several times
   * @param dropDelay how long to keep the data that the change removes
   * @throws TableNotFoundException if the table does not exist
   */
  public TableRecord change(
      TableId table, UnaryOperator<StoredTable> change, Duration dropDelay, Call<?> call) {
    return database.transact(
        call,
        transaction -> {
          // The transaction's snapshot starts with its first command, which must follow the pause.
          TableRecord old =
              database
                  .read(true, call.deadline(), view -> find(view, table))
                  .orElseThrow(
                      () -> new TableNotFoundException("Table " + table + " does not exist."));
          TableRecord changed = old.with(change.apply(old.table()), dropDelay);
          if (changed.table().equals(old.table())) {
            return old;
          }
          Fence.pauseWriters(database, old, call.deadline());
          BsonDocument unchanged =
              document("_id", TableRecord.documentId(table), "revision", old.table().revision());
          if (transaction.update(CATALOG, List.of(document("q", unchanged, "u", changed.encode())))
              == 0) {
            throw Transaction.restart("table " + old.table().name() + " was changed concurrently");
          }
          if (!Fence.advance(transaction, old, changed.table().revision())
              && !changed.isDeleting()) {
            throw Fence.mismatch(old);
          }
          return changed;
        });
  }

  /**
   * Replaces a DELETING table's documents with a deleted-table record, unless another server has
   * done so.
   */
  static void remove(Transaction transaction, TableRecord deleting) {
    StoredTable table = deleting.table();
    if (find(transaction, table.id())
        .filter(current -> current.collection().equals(deleting.collection()))
        .isPresent()) {
      transaction.delete(
          CATALOG,
          List.of(TableRecord.documentId(table.id()), nameId(table.account(), table.name())));
      transaction.update(
          CATALOG,
          List.of(
              Transaction.upsert(
                  document("_id", deletedTableId(table.id()), "revision", table.revision()))));
    }
  }

  /** Records that a removed space has no entries left. */
  static void markSpaceEmpty(Transaction transaction, TableId table, int space) {
    transaction.update(
        CATALOG,
        List.of(
            document(
                "q",
                document("_id", TableRecord.documentId(table)),
                "u",
                document("$pull", document("removedSpaces", space)))));
  }
}
