package io.stillpoint.mongodb.database;

import static io.stillpoint.mongodb.database.Documents.document;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bson.BsonDocument;
import org.bson.BsonString;

/** Reads documents, all as of one instant. Methods block and throw the driver's exceptions. */
public interface DocumentReader {
  /** Keeps a command with the longest IDs, about 25 KB, below MongoDB's limit of 16 MiB. */
  int MAX_IDS_PER_QUERY = 500;

  /** Runs a find command, which this method may modify. */
  QueryResult query(BsonDocument command);

  /** Returns the document with an ID, if it exists. */
  default Optional<BsonDocument> findById(String collection, String id) {
    return query(findCommand(collection, id)).documents().stream().findFirst();
  }

  /** Returns the command of {@link #findById}. */
  static BsonDocument findCommand(String collection, String id) {
    return document("find", collection, "filter", document("_id", id));
  }

  /** Returns the existing documents among the given IDs, keyed by ID. */
  default Map<String, BsonDocument> findByIds(String collection, Collection<String> ids) {
    List<String> all = List.copyOf(ids);
    Map<String, BsonDocument> found = new HashMap<>();
    for (int from = 0; from < all.size(); from += MAX_IDS_PER_QUERY) {
      List<String> chunk = all.subList(from, Math.min(all.size(), from + MAX_IDS_PER_QUERY));
      findAll(collection, document("$in", chunk))
          .forEach(each -> found.put(Documents.id(each), each));
    }
    return found;
  }

  /** Returns all documents whose ID meets a condition, in ID order. May modify the condition. */
  default List<BsonDocument> findAll(String collection, BsonDocument idCondition) {
    List<BsonDocument> found = new ArrayList<>();
    while (true) {
      QueryResult result =
          query(
              document(
                  "find",
                  collection,
                  "filter",
                  document("_id", idCondition),
                  "sort",
                  document("_id", 1),
                  "batchSize",
                  Integer.MAX_VALUE));
      found.addAll(result.documents());
      if (!result.isTruncated()) {
        return found;
      }
      idCondition.put("$gt", new BsonString(result.lastId()));
    }
  }
}
