package io.stillpoint.mongodb.database;

import java.util.ArrayList;
import java.util.List;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/**
 * The first documents of a find or aggregate command.
 *
 * @param cursorId nonzero if the server has more documents. A reply holds at most 16 MiB, so a
 *     batch that is shorter than requested is not necessarily the last
 */
public record QueryResult(List<BsonDocument> documents, long cursorId) {
  /** Extracts the result from a command's reply. */
  public static QueryResult of(BsonDocument reply) {
    BsonDocument cursor = reply.getDocument("cursor");
    return new QueryResult(
        cursor.getArray("firstBatch").stream().map(BsonValue::asDocument).toList(),
        cursor.getNumber("id").longValue());
  }

  /** Appends the reply to a {@code getMore} command. */
  QueryResult followedBy(BsonDocument reply) {
    BsonDocument cursor = reply.getDocument("cursor");
    List<BsonDocument> all = new ArrayList<>(documents);
    cursor.getArray("nextBatch").forEach(each -> all.add(each.asDocument()));
    return new QueryResult(all, cursor.getNumber("id").longValue());
  }

  public boolean isTruncated() {
    return cursorId != 0;
  }

  /** Returns the ID of the last document. The result must not be empty. */
  public String lastId() {
    return Documents.id(documents.getLast());
  }
}
