package io.stillpoint.mongodb.storage;

import com.mongodb.MongoException;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.mongodb.catalog.FencedTables;
import io.stillpoint.mongodb.catalog.TableRecord;
import io.stillpoint.mongodb.database.Call;
import io.stillpoint.mongodb.database.Database;
import io.stillpoint.mongodb.database.MongoErrors;
import io.stillpoint.mongodb.database.Transaction;
import io.stillpoint.mongodb.entry.EntryDocuments;
import java.util.List;
import org.bson.BsonDocument;

/**
 * Loads entries in transactions of a few megabytes. Each passes the fence, so a delayed load cannot
 * take effect after an alter. Use it on worker threads.
 */
final class BulkLoader {
  private final Database database;
  private final FencedTables tables;

  BulkLoader(Database database, FencedTables tables) {
    this.database = database;
    this.tables = tables;
  }

  void load(TableRevision table, int space, List<Entry> entries, Call<?> call) {
    tables.resolve(table, call.deadline()).requireSpace(space);
    WriteChunks documents = new WriteChunks();
    for (Entry entry : entries) {
      String id = EntryDocuments.id(space, entry.key());
      documents.add(EntryDocuments.encode(id, entry), id, entry.value());
    }
    for (List<BsonDocument> chunk : documents.list()) {
      // Inserts are much faster than upserts, and most loads fill an empty table.
      try {
        write(table, chunk, List.of(), call);
      } catch (MongoException e) {
        if (e.getCode() != MongoErrors.DUPLICATE_KEY) {
          throw e;
        }
        write(table, List.of(), chunk, call);
      }
      call.markPartlyApplied();
    }
  }

  private void write(
      TableRevision table, List<BsonDocument> inserts, List<BsonDocument> upserts, Call<?> call) {
    database.transact(
        call,
        transaction -> {
          TableRecord record = tables.resolve(table, call.deadline());
          tables.update(
              transaction, record, null, upserts.stream().map(Transaction::upsert).toList());
          if (!inserts.isEmpty()) {
            transaction.insert(record.collection(), inserts);
          }
          return null;
        });
  }
}
