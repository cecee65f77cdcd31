package io.stillpoint.mongodb.database;

import static io.stillpoint.mongodb.database.Documents.document;

import io.stillpoint.api.error.UnsupportedException;
import io.stillpoint.api.storage.Deadline;
import java.util.List;
import org.bson.BsonDocument;
import org.bson.BsonTimestamp;

/**
 * Reads at one cluster time, which the first read chooses. A view holds nothing on the server and
 * needs no closing. It is usable until MongoDB discards the history of that time. Not thread-safe.
 */
public final class ReadView implements DocumentReader {
  private final Database database;
  private final BsonTimestamp earliest;
  private final Deadline deadline;
  private BsonTimestamp time;

  /**
   * Creates a view.
   *
   * @param earliest a lower bound for the time that the server chooses, or null
   * @param time the cluster time, or null to let the server choose
   */
  ReadView(Database database, BsonTimestamp earliest, BsonTimestamp time, Deadline deadline) {
    this.database = database;
    this.earliest = earliest;
    this.time = time;
    this.deadline = deadline;
  }

  /** Returns a view of an earlier view's {@link #time}. */
  public static ReadView at(Database database, BsonTimestamp time, Deadline deadline) {
    return new ReadView(database, null, time, deadline);
  }

  /** Returns the cluster time, or null before the first read. */
  public BsonTimestamp time() {
    return time;
  }

  @Override
  public QueryResult query(BsonDocument command) {
    BsonDocument concern = document("level", "snapshot");
    if (time != null) {
      concern.put("atClusterTime", time);
    } else if (earliest != null) {
      concern.put("afterClusterTime", earliest);
    }
    BsonDocument reply = database.run(command.append("readConcern", concern), deadline);
    time = reply.getDocument("cursor").getTimestamp("atClusterTime", time);
    QueryResult result = QueryResult.of(reply);
    // A query on a missing collection reports no time, and no documents either.
    if (time == null && !result.documents().isEmpty()) {
      throw new UnsupportedException(
          "The mongodb backend needs read concern 'snapshot', but the server reported no snapshot time. Use a MongoDB replica set.");
    }

    if (result.isTruncated()) {
      // Callers resume after the last ID. Unlike a cursor, that survives a failover.
      database.run(
          document("killCursors", command.get("find"), "cursors", List.of(result.cursorId())),
          deadline);
    }
    return result;
  }
}
