package io.stillpoint.mongodb.database;

import static io.stillpoint.mongodb.database.Documents.document;

import com.mongodb.client.ClientSession;
import io.stillpoint.api.error.UnsupportedException;
import io.stillpoint.api.storage.Deadline;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.bson.BsonDocument;
import org.bson.BsonTimestamp;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * Reads at one cluster time, which the first read chooses. A view holds nothing on the server and
 * needs no closing. It is usable until MongoDB discards the history of that time. Not thread-safe.
 */
public final class ReadView implements DocumentReader {
  private static final int MIN_SHARD_BATCH = 4;

  private final Database database;
  private final Deadline deadline;
  private boolean needsShardBarriers;
  private @Nullable BsonTimestamp earliest;
  private @Nullable BsonTimestamp time;

  /**
   * Creates a view.
   *
   * @param earliest a lower bound for the time that the server chooses, or null
   * @param time the cluster time, or null to let the server choose
   */
  ReadView(
      Database database,
      @Nullable BsonTimestamp earliest,
      @Nullable BsonTimestamp time,
      Deadline deadline) {
    this.database = database;
    this.earliest = earliest;
    this.time = time;
    this.deadline = deadline;
  }

  /** Returns a view of an earlier view's {@link #time}. */
  public static ReadView at(Database database, BsonTimestamp time, Deadline deadline) {
    return new ReadView(database, null, time, deadline);
  }

  /** Returns a view whose time follows all earlier writes to the shards that it reads. */
  static ReadView afterShardBarriers(Database database, Deadline deadline) {
    ReadView view = new ReadView(database, null, null, deadline);
    view.needsShardBarriers = true;
    return view;
  }

  /** Returns the cluster time that the first read of a consistent view has fixed. */
  public BsonTimestamp fixedTime() {
    if (time == null) {
      throw new IllegalStateException("the view has not read anything yet");
    }
    return time;
  }

  /**
   * Makes a consistent view of a sharded cluster follow the earlier writes to everything that it
   * will read. Call this before the first read, unless that read asks all the shards that later
   * ones do. Has no effect on other views.
   *
   * @param reads issues the same queries as the later reads, and finds no documents
   */
  public void prepare(Consumer<DocumentReader> reads) {
    if (needsShardBarriers) {
      reads.accept(this::passBarrier);
    }
  }

  /**
   * Runs a query as a linearizable read. That fails on a deposed primary, and waits for a
   * cross-shard commit that has reached the documents of other shards but not yet these.
   */
  private QueryResult passBarrier(BsonDocument query) {
    BsonDocument barrier = query.clone();
    barrier.putAll(document("projection", document("_id", 1), "singleBatch", true));
    if (!ShardKey.routeQuery(barrier)) {
      // The latest time of all shards already follows every commit.
      barrier.putAll(document("limit", 1));
    }
    BsonTimestamp passed = database.readBarrier(barrier, deadline);
    if (earliest == null || passed.compareTo(earliest) > 0) {
      earliest = passed;
    }
    return new QueryResult(List.of(), 0);
  }

  @Override
  public QueryResult query(BsonDocument command) {
    if (needsShardBarriers && earliest == null) {
      passBarrier(command);
    }
    command.put("readConcern", readConcern());
    return database.inSession(session -> fetch(session, command));
  }

  /**
   * Runs find commands for one collection as a single command, in their order. Not for a consistent
   * view of a sharded cluster.
   *
   * @param lastStage an aggregation stage for the documents of all commands
   * @return all their documents by ID, or empty if those do not fit in one reply
   */
  public Optional<NavigableMap<String, BsonDocument>> queryTogether(
      List<BsonDocument> finds, BsonDocument lastStage) {
    if (needsShardBarriers) {
      throw new IllegalStateException("a union of queries does not pass the shards' barriers");
    }
    BsonValue collection = finds.get(0).getString("find");
    List<BsonDocument> pipeline = stages(finds.get(0));
    for (BsonDocument find : finds.subList(1, finds.size())) {
      pipeline.add(document("$unionWith", document("coll", collection, "pipeline", stages(find))));
    }
    pipeline.add(lastStage);
    BsonDocument command =
        document(
            "aggregate",
            collection,
            "pipeline",
            pipeline,
            "cursor",
            document("batchSize", Integer.MAX_VALUE),
            "readConcern",
            readConcern());
    QueryResult result =
        database.inSession(session -> closeCursor(session, collection, find(session, command)));
    NavigableMap<String, BsonDocument> found = new TreeMap<>();
    result.documents().forEach(each -> found.put(Documents.id(each), each));
    return result.isTruncated() ? Optional.empty() : Optional.of(found);
  }

  /** Translates a find command into a pipeline. A subpipeline cannot take an index hint. */
  private static List<BsonDocument> stages(BsonDocument find) {
    ShardKey.routeQuery(find);
    List<BsonDocument> stages = new ArrayList<>();
    stages.add(document("$match", find.getDocument("filter")));
    if (find.containsKey("sort")) {
      stages.add(document("$sort", find.getDocument("sort")));
    }
    if (find.containsKey("limit")) {
      stages.add(document("$limit", find.getNumber("limit")));
    }
    if (find.containsKey("projection")) {
      stages.add(document("$project", find.getDocument("projection")));
    }
    return stages;
  }

  private BsonDocument readConcern() {
    BsonDocument concern = document("level", "snapshot");
    if (time != null) {
      concern.put("atClusterTime", time);
    } else if (earliest != null) {
      concern.put("afterClusterTime", earliest);
    }
    return concern;
  }

  private QueryResult fetch(ClientSession session, BsonDocument command) {
    BsonValue collection = command.getString("find");
    boolean merged = !ShardKey.routeQuery(command) && command.containsKey("limit");
    if (merged) {
      // Each shard sends whole batches, so with one batch the work would grow with their number.
      long share = command.getNumber("limit").longValue() / (2L * database.shards());
      command.putAll(document("batchSize", share + MIN_SHARD_BATCH));
    }
    QueryResult result = find(session, command);
    if (merged && result.isTruncated()) {
      result =
          result.followedBy(
              database.getMore(
                  session, document("getMore", result.cursorId(), "collection", collection)));
    }
    return closeCursor(session, collection, result);
  }

  private QueryResult closeCursor(ClientSession session, BsonValue collection, QueryResult result) {
    if (result.isTruncated()) {
      // Callers resume after the last ID. Unlike a cursor, that survives a failover.
      database.run(
          session,
          document("killCursors", collection, "cursors", List.of(result.cursorId())),
          deadline);
    }
    return result;
  }

  private QueryResult find(ClientSession session, BsonDocument command) {
    BsonDocument reply = database.run(session, command, deadline);
    time = reply.getDocument("cursor").getTimestamp("atClusterTime", time);
    QueryResult result = QueryResult.of(reply);
    // A query on a missing collection reports no time, and no documents either.
    if (time == null && !result.documents().isEmpty()) {
      throw new UnsupportedException(
          "The mongodb backend needs read concern 'snapshot', but the server reported no snapshot time. Use a MongoDB replica set.");
    }
    return result;
  }
}
