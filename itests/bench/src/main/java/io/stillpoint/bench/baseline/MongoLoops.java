package io.stillpoint.bench.baseline;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.ReplaceOptions;
import com.mongodb.client.model.Sorts;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.bench.measure.Contender;
import io.stillpoint.mongodb.entry.EntryDocuments;
import java.util.stream.IntStream;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonInt64;
import org.bson.BsonString;

/** Measures MongoDB's throughput with the driver alone. */
public final class MongoLoops {
  private static final int THREADS = 32;

  private MongoLoops() {}

  /** Returns a workload of 32 threads that each replace one random 450-byte document at a time. */
  public static Contender.TimedWorkload replaceOne(MongoDatabase database, int keys) {
    MongoCollection<BsonDocument> documents =
        database.getCollection("baseline", BsonDocument.class);
    BsonDocument value = new BsonDocument("v", new BsonBinary(new byte[442]));
    documents.insertMany(
        IntStream.range(0, keys)
            .mapToObj(key -> value.clone().append("_id", new BsonString("k" + key)))
            .toList());
    return ParallelLoops.of(
        THREADS,
        (random, end) -> {
          long count = 0;
          for (; System.nanoTime() - end < 0; count++) {
            // MongoDB skips a replacement that changes nothing.
            documents.replaceOne(
                Filters.eq("k" + random.nextInt(keys)),
                value.clone().append("w", new BsonInt64(System.nanoTime())),
                new ReplaceOptions().upsert(true));
          }
          return count;
        });
  }

  /** Reads a table's items through a cursor in key order, and returns their number. */
  public static long readCursor(MongoDatabase database, TableId table) {
    String pattern = "^t_" + table.toString().replace("-", "");
    String collection =
        database.listCollectionNames().filter(Filters.regex("name", pattern)).first();
    long items = 0;
    for (BsonDocument item :
        database
            .getCollection(collection, BsonDocument.class)
            .find(EntryDocuments.inSpace(Spaces.ITEMS))
            .sort(Sorts.ascending("_id"))) {
      items += item.isBinary("v") ? 1 : 0;
    }
    return items;
  }
}
