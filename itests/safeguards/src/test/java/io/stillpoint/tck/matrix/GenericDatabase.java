package io.stillpoint.tck.matrix;

import com.datastax.oss.driver.api.core.CqlSession;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.fixtures.cassandra.CassandraTestServer;
import io.stillpoint.fixtures.mongodb.MongoTestServer;
import io.stillpoint.support.concurrent.Wait;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.bson.BsonDocument;

/**
 * An empty MongoDB database or Cassandra keyspace for the generic metadata store. It reads and
 * restores the entries with the database's own driver, and decodes them without the store's code.
 */
abstract class GenericDatabase implements AutoCloseable {
  private static final int HEADER_BYTES = 9;

  /** An entry's joined key and its value, without the entry header. */
  private record Raw(ByteBuffer key, ByteBuffer value) {}

  static GenericDatabase create(Store store) {
    return store == Store.MONGODB ? new Mongo() : new Cassandra();
  }

  static String version(Store store) {
    return store == Store.MONGODB ? MongoTestServer.version() : CassandraTestServer.version();
  }

  /** Returns the lines of an instance's configuration. */
  abstract List<String> settings();

  /** Returns an action that gives the existing entries their present values again. */
  abstract Runnable backUp();

  @Override
  public abstract void close();

  abstract List<Raw> entries();

  /** Returns the values of a kind, without a partition's bookkeeping if it has sort keys. */
  final List<ByteBuffer> values(String kind, boolean sorted) {
    List<ByteBuffer> values = new ArrayList<>();
    for (Raw entry : entries()) {
      ByteBuffer partition = unescape(entry.key());
      partition.getLong();
      if (text(partition).equals(kind) && entry.key().hasRemaining() == sorted) {
        values.add(entry.value());
      }
    }
    return values;
  }

  /** Consumes the partition key of a joined key. */
  private static ByteBuffer unescape(ByteBuffer joined) {
    ByteBuffer partition = ByteBuffer.allocate(joined.remaining());
    for (byte next = joined.get(); next != 0 || joined.get() != 0; next = joined.get()) {
      partition.put(next);
    }
    return partition.flip();
  }

  /** Consumes a field that begins with its length. */
  static String text(ByteBuffer fields) {
    byte[] bytes = new byte[(int) fields.getLong()];
    fields.get(bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }

  private static final class Mongo extends GenericDatabase {
    private static final int SPACE_DIGITS = 8;
    private static final BsonDocument IS_ENTRY = BsonDocument.parse("{v: {$exists: true}}");

    private final String name = MongoTestServer.createDatabase();
    private final MongoDatabase database = MongoTestServer.database(name);

    @Override
    List<String> settings() {
      return MongoTestServer.config("worker", name);
    }

    private void forEachEntry(BiConsumer<MongoCollection<BsonDocument>, BsonDocument> action) {
      for (String each : database.listCollectionNames()) {
        MongoCollection<BsonDocument> collection = database.getCollection(each, BsonDocument.class);
        if (each.startsWith("t_")) {
          collection.find(IS_ENTRY).forEach(document -> action.accept(collection, document));
        }
      }
    }

    @Override
    List<Raw> entries() {
      List<Raw> entries = new ArrayList<>();
      forEachEntry(
          (collection, document) -> {
            String key = document.getString("_id").getValue().substring(SPACE_DIGITS);
            ByteBuffer value = ByteBuffer.wrap(document.getBinary("v").getData());
            entries.add(
                new Raw(
                    ByteBuffer.wrap(HexFormat.of().parseHex(key)), value.position(HEADER_BYTES)));
          });
      return entries;
    }

    @Override
    Runnable backUp() {
      List<Runnable> steps = new ArrayList<>();
      forEachEntry(
          (collection, document) ->
              steps.add(
                  () ->
                      collection.replaceOne(
                          new BsonDocument("_id", document.get("_id")), document)));
      return () -> steps.forEach(Runnable::run);
    }

    @Override
    public void close() {
      MongoTestServer.dropDatabase(name);
    }
  }

  private static final class Cassandra extends GenericDatabase {
    private static final int WRITE_ID_BYTES = 16;

    /** Shared by all rows, because creating its tables is slow. */
    private static final String KEYSPACE = CassandraTestServer.newKeyspace();

    private final CqlSession session = CassandraTestServer.session();

    @Override
    List<String> settings() {
      return CassandraTestServer.config("worker", KEYSPACE);
    }

    private List<String> tables(String prefix) {
      return session
          .execute("SELECT table_name FROM system_schema.tables WHERE keyspace_name = ?", KEYSPACE)
          .all()
          .stream()
          .map(row -> row.getString(0))
          .filter(name -> name.startsWith(prefix))
          .map(name -> KEYSPACE + "." + name)
          .toList();
    }

    private void forEachEntry(BiConsumer<String, com.datastax.oss.driver.api.core.cql.Row> action) {
      for (String table : tables("entries_")) {
        String select = "SELECT k, space, key, entry, intent FROM " + table;
        // A backend may acknowledge a batch before it has turned the intents into entries.
        Wait.until(
            Deadline.after(Duration.ofSeconds(10)),
            Duration.ofMillis(50),
            () ->
                session.execute(select).all().stream()
                    .allMatch(row -> isEmpty(row.getByteBuffer("intent"))));
        session.execute(select).all().stream()
            .filter(row -> !isEmpty(row.getByteBuffer("entry")))
            .forEach(row -> action.accept(table, row));
      }
    }

    private static boolean isEmpty(ByteBuffer cell) {
      return cell == null || !cell.hasRemaining();
    }

    @Override
    List<Raw> entries() {
      List<Raw> entries = new ArrayList<>();
      forEachEntry(
          (table, row) ->
              entries.add(
                  new Raw(
                      row.getByteBuffer("key"),
                      row.getByteBuffer("entry").slice().position(WRITE_ID_BYTES + HEADER_BYTES))));
      return entries;
    }

    @Override
    Runnable backUp() {
      List<Runnable> steps = new ArrayList<>();
      forEachEntry(
          (table, row) ->
              steps.add(
                  () ->
                      session.execute(
                          "UPDATE "
                              + table
                              + " SET entry = ? WHERE k = ? AND space = ? AND key = ?",
                          row.getObject("entry"),
                          row.getObject("k"),
                          row.getObject("space"),
                          row.getObject("key"))));
      return () -> steps.forEach(Runnable::run);
    }

    @Override
    public void close() {
      Stream.of("catalog", "commits", "entries_")
          .flatMap(prefix -> tables(prefix).stream())
          .forEach(table -> session.execute("TRUNCATE " + table));
    }
  }
}
