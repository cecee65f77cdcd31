package io.stillpoint.mongodb.catalog;

import static io.stillpoint.mongodb.database.Database.CATALOG;
import static io.stillpoint.mongodb.database.Documents.document;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.mongodb.database.Database;
import io.stillpoint.mongodb.database.DocumentReader;
import io.stillpoint.mongodb.database.Documents;
import io.stillpoint.mongodb.database.ShardKey;
import io.stillpoint.mongodb.database.Transaction;
import java.time.Duration;
import java.util.List;
import org.bson.BsonDocument;

/**
 * Creates sharded collections, which a transaction cannot do. A reservation in the catalog names
 * the collection until the table's record replaces it, so a crash leaves nothing unaccounted for
 * (MONGO-7). Thread-safe. Use it on worker threads.
 */
final class Reservations {
  private static final String PREFIX = "new:";

  /** Set to true once the collection may be dropped. */
  private static final String ABANDONED = "abandoned";

  /** How long a retry of the creation can still use the collection. */
  private static final Duration LIFETIME = Duration.ofMinutes(10);

  /** A collection for a future table. {@code dropAt} is in milliseconds since the epoch. */
  record Reservation(TableId table, String collection, long dropAt) {}

  private final Database database;

  Reservations(Database database) {
    this.database = database;
  }

  static List<Reservation> list(DocumentReader reader) {
    return reader.findAll(CATALOG, document("$regex", "^" + PREFIX)).stream()
        .map(Reservations::decode)
        .toList();
  }

  private static Reservation decode(BsonDocument stored) {
    BsonDocument value = stored.getDocument("value");
    return new Reservation(
        TableId.of(Documents.id(stored).substring(PREFIX.length())),
        value.getString("collection").getValue(),
        value.getNumber("dropAt").longValue());
  }

  /** Creates an empty collection on all shards, or resumes doing so, and returns its name. */
  String reserve(TableId table, Deadline deadline) {
    BsonDocument proposal =
        document(
            "collection",
            TableRecord.newCollectionName(table) + ShardKey.COLLECTION_SUFFIX,
            "dropAt",
            System.currentTimeMillis() + LIFETIME.toMillis());
    BsonDocument stored = database.putIfAbsent(PREFIX + table, proposal, deadline).asDocument();
    String collection = stored.getString("collection").getValue();
    database.shard(collection, deadline);
    return collection;
  }

  /** Removes a reservation in the transaction that gives its collection to the table. */
  static void claim(Transaction transaction, TableId table, String collection) {
    if (transaction
        .findById(CATALOG, PREFIX + table)
        .filter(stored -> !stored.containsKey(ABANDONED))
        .filter(stored -> decode(stored).collection().equals(collection))
        .isEmpty()) {
      throw new TransientException("The creation of table " + table + " took too long.");
    }
    transaction.delete(CATALOG, List.of(PREFIX + table));
  }

  /** Drops the collection of a table's reservation, if there is one and it has expired. */
  void dropIfExpired(TableId table, Deadline deadline) {
    database
        .read(false, deadline, view -> view.findById(CATALOG, PREFIX + table))
        .map(Reservations::decode)
        .filter(reservation -> reservation.dropAt() <= System.currentTimeMillis())
        .ifPresent(reservation -> drop(reservation, deadline));
  }

  /** The mark conflicts with {@link #claim}, so a slow creator cannot lose its collection. */
  private void drop(Reservation expired, Deadline deadline) {
    BsonDocument filter =
        document("_id", PREFIX + expired.table(), "value.collection", expired.collection());
    BsonDocument mark = document("q", filter, "u", document("$set", document(ABANDONED, true)));
    BsonDocument marked =
        database.write(document("update", CATALOG, "updates", List.of(mark)), deadline);
    if (marked.getNumber("n").intValue() == 1) {
      database.drop(expired.collection(), deadline);
      BsonDocument removal = document("q", filter, "limit", 1);
      database.write(document("delete", CATALOG, "deletes", List.of(removal)), deadline);
    }
  }
}
