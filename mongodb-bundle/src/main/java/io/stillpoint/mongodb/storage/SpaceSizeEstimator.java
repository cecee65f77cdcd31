package io.stillpoint.mongodb.storage;

import static io.stillpoint.mongodb.database.Documents.document;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.SpaceSize;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.mongodb.catalog.Fence;
import io.stillpoint.mongodb.catalog.FencedTables;
import io.stillpoint.mongodb.catalog.TableRecord;
import io.stillpoint.mongodb.database.Database;
import io.stillpoint.mongodb.database.QueryResult;
import io.stillpoint.mongodb.entry.EntryDocuments;
import java.util.List;
import org.bson.BsonDocument;

/**
 * Measures a small space exactly, and a large one from a random sample of its table's collection.
 * Use it on worker threads.
 */
final class SpaceSizeEstimator {
  private static final int EXACT_ENTRIES = 10_000;
  private static final int SAMPLE_DOCUMENTS = 2_000;

  private final Database database;
  private final FencedTables tables;

  SpaceSizeEstimator(Database database, FencedTables tables) {
    this.database = database;
    this.tables = tables;
  }

  SpaceSize measure(TableRevision table, int space, Deadline deadline) {
    return database.read(
        false,
        deadline,
        view -> {
          TableRecord record = tables.resolve(table, deadline);
          tables.check(view, record, Fence.READ_ID);
          record.requireSpace(space);
          return estimate(record.collection(), space, deadline);
        });
  }

  private SpaceSize estimate(String collection, int space, Deadline deadline) {
    BsonDocument inSpace = document("$match", EntryDocuments.inSpace(space));
    SpaceSize counted = sum(collection, inSpace, document("$limit", EXACT_ENTRIES + 1), deadline);
    if (counted.entries() <= EXACT_ENTRIES) {
      return counted;
    }
    SpaceSize sample =
        sum(collection, document("$sample", document("size", SAMPLE_DOCUMENTS)), inSpace, deadline);
    double scale =
        database.run(document("count", collection), deadline).getNumber("n").doubleValue()
            / SAMPLE_DOCUMENTS;
    return new SpaceSize(
        Math.max(counted.entries(), Math.round(sample.entries() * scale)),
        Math.max(counted.bytes(), Math.round(sample.bytes() * scale)));
  }

  /** Adds up the entries that pass two pipeline stages. */
  private SpaceSize sum(
      String collection, BsonDocument first, BsonDocument second, Deadline deadline) {
    BsonDocument totals =
        document(
            "$group",
            document(
                "_id",
                0,
                "entries",
                document("$sum", 1),
                "bytes",
                document("$sum", "$" + EntryDocuments.SIZE)));
    BsonDocument command =
        document(
            "aggregate",
            collection,
            "pipeline",
            List.of(first, second, totals),
            "allowDiskUse",
            true,
            "cursor",
            document());
    return QueryResult.of(database.run(command, deadline)).documents().stream()
        .findFirst()
        .map(sum ->
            new SpaceSize(sum.getNumber("entries").longValue(), sum.getNumber("bytes").longValue()))
        .orElse(new SpaceSize(0, 0));
  }
}
