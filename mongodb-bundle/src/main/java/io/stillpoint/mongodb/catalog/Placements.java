package io.stillpoint.mongodb.catalog;

import static io.stillpoint.mongodb.database.Documents.document;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.mongodb.database.Database;
import io.stillpoint.mongodb.database.ShardKey;
import java.time.Duration;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows the chunks of the sharded tables that are in use. Thread-safe, and never blocks. */
final class Placements {
  private static final Logger LOG = LoggerFactory.getLogger(Placements.class);
  private static final Duration MAX_AGE = Duration.ofSeconds(10);

  private record Cached(Placement placement, Deadline refresh) {}

  private final Database database;
  private final Map<String, Cached> byCollection = new ConcurrentHashMap<>();

  Placements(Database database) {
    this.database = database;
  }

  /** Returns a table's last known placement, and refreshes an old one in the background. */
  Placement of(TableRecord record) {
    if (!ShardKey.isUsedBy(record.collection())) {
      return Placement.UNKNOWN;
    }
    Cached cached =
        byCollection.computeIfAbsent(
            record.collection(), _ -> new Cached(Placement.UNKNOWN, Deadline.after(Duration.ZERO)));
    if (cached.refresh().hasPassed()) {
      Cached renewed = new Cached(cached.placement(), Deadline.after(MAX_AGE));
      if (byCollection.replace(record.collection(), cached, renewed)) {
        refresh(record, renewed.refresh());
      }
    }
    return cached.placement();
  }

  void clear() {
    byCollection.clear();
  }

  private void refresh(TableRecord record, Deadline next) {
    database
        .calls()
        .<Placement>start(next, call -> read(record, next))
        .stage()
        .whenComplete((placement, failure) -> {
          if (failure == null) {
            byCollection.put(record.collection(), new Cached(placement, next));
          } else {
            LOG.info(
                "Cannot read the chunks of table {}, so its requests may be slower: {}",
                record.table().name(),
                failure.getMessage());
          }
        });
  }

  /** The MongoDB manual's "Config Database" describes these two collections. */
  private Placement read(TableRecord record, Deadline deadline) {
    NavigableMap<Long, String> chunks = new TreeMap<>();
    BsonDocument named = document("_id", database.namespace(record.collection()));
    for (BsonDocument collection : database.findInConfig("collections", named, deadline)) {
      BsonDocument ofCollection = document("uuid", collection.getBinary("uuid"));
      for (BsonDocument chunk : database.findInConfig("chunks", ofCollection, deadline)) {
        BsonValue first = chunk.getDocument("min").get(ShardKey.FIELD);
        chunks.put(
            first != null && first.isNumber() ? first.asNumber().longValue() : Long.MIN_VALUE,
            chunk.getString("shard").getValue());
      }
    }
    return new Placement(chunks, record.stripes());
  }
}
