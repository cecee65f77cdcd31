package io.stillpoint.mongodb.testing;

import com.mongodb.ConnectionString;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoDatabase;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import org.bson.BsonDocument;
import org.bson.BsonInt64;
import org.bson.BsonString;
import org.bson.BsonValue;

/** Inspects and rearranges a running sharded cluster, bypassing the backend. Thread-safe. */
public final class ClusterClient implements AutoCloseable {
  private static ClusterClient shared;

  private final String uri;
  private final Map<String, MongoClient> clients = new ConcurrentHashMap<>();

  /** Connects to the routers of a URI that has no path or options. */
  public ClusterClient(String uri) {
    this.uri = uri;
  }

  /**
   * Returns the cluster of two shards and two routers that all tests in this JVM share. It starts
   * on first use, unless {@code -Dstillpoint.mongos=HOST:PORT,HOST:PORT} names a running one.
   */
  public static synchronized ClusterClient shared() {
    String running = System.getProperty("stillpoint.mongos");
    if (shared == null && running != null) {
      shared = new ClusterClient("mongodb://" + running);
    } else if (shared == null) {
      ShardedCluster cluster = new ShardedCluster(List.of(1, 1));
      Runtime.getRuntime().addShutdownHook(new Thread(cluster::close));
      shared = new ClusterClient(cluster.uri());
    }
    return shared;
  }

  public String uri() {
    return uri;
  }

  /** Returns the routers as {@code HOST:PORT}. */
  public List<String> routers() {
    return new ConnectionString(uri).getHosts();
  }

  /** Returns the shards' names in order. */
  public List<String> shards() {
    return config("shards", "{}").stream().map(shard -> text(shard, "_id")).sorted().toList();
  }

  /** Returns the {@code HOST:PORT} of a shard that has one member. */
  public String hostOf(String shard) {
    return text(config("shards", "{_id: '" + shard + "'}").get(0), "host").replaceFirst(".*/", "");
  }

  /** Returns the shard that holds a database's unsharded collections. */
  public String primaryShard(String database) {
    return text(config("databases", "{_id: '" + database + "'}").get(0), "primary");
  }

  public MongoDatabase database(String name) {
    return clients.computeIfAbsent(uri, MongoClients::create).getDatabase(name);
  }

  /** Returns a database as one router or shard sees it. */
  public MongoDatabase databaseAt(String host, String name) {
    return clients.computeIfAbsent("mongodb://" + host, MongoClients::create).getDatabase(name);
  }

  /** Runs a command, given as JSON, on the {@code admin} database of one router or shard. */
  public BsonDocument adminAt(String host, String json) {
    return databaseAt(host, "admin").runCommand(BsonDocument.parse(json), BsonDocument.class);
  }

  /** Returns the names of a database's sharded collections, as {@code DATABASE.COLLECTION}. */
  public List<String> namespaces(String database) {
    return config("collections", "{_id: /^" + database + "\\./}").stream()
        .map(collection -> text(collection, "_id"))
        .toList();
  }

  /** Splits a random chunk of a collection, and moves its upper half to another shard. */
  public void moveHalfOfChunk(String namespace, RandomGenerator random) {
    List<BsonDocument> chunks = chunks(namespace);
    BsonDocument chunk = chunks.get(random.nextInt(chunks.size()));
    List<String> others = new ArrayList<>(shards());
    others.remove(text(chunk, "shard"));
    long middle = bound(chunk, "min", Long.MIN_VALUE) / 2 + bound(chunk, "max", Long.MAX_VALUE) / 2;
    chunk.put("min", new BsonDocument("p", new BsonInt64(middle)));
    move(namespace, chunk, others.get(random.nextInt(others.size())));
  }

  /** Moves each chunk of a collection to the next shard. */
  public void rotateChunks(String namespace) {
    List<String> shards = shards();
    for (BsonDocument chunk : chunks(namespace)) {
      move(
          namespace, chunk, shards.get((shards.indexOf(text(chunk, "shard")) + 1) % shards.size()));
    }
  }

  private void move(String namespace, BsonDocument range, String shard) {
    BsonDocument command =
        new BsonDocument("moveRange", new BsonString(namespace))
            .append("min", range.get("min"))
            .append("max", range.get("max"))
            .append("toShard", new BsonString(shard));
    MongoProcess.await("the chunk has moved", () -> database("admin").runCommand(command) != null);
  }

  private static long bound(BsonDocument chunk, String side, long unbounded) {
    BsonValue bound = chunk.getDocument(side).get("p");
    return bound.isNumber() ? bound.asNumber().longValue() : unbounded;
  }

  private List<BsonDocument> chunks(String namespace) {
    BsonValue uuid = config("collections", "{_id: '" + namespace + "'}").get(0).get("uuid");
    return config("chunks", new BsonDocument("uuid", uuid).toJson());
  }

  private List<BsonDocument> config(String collection, String filter) {
    return database("config")
        .getCollection(collection, BsonDocument.class)
        .find(BsonDocument.parse(filter))
        .into(new ArrayList<>());
  }

  private static String text(BsonDocument document, String field) {
    return document.getString(field).getValue();
  }

  @Override
  public void close() {
    clients.values().forEach(MongoClient::close);
  }
}
