package io.stillpoint.tck.matrix;

import com.mongodb.ReadPreference;
import com.mongodb.WriteConcern;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.internal.build.MongoDriverVersion;
import io.stillpoint.mongodb.Settings;
import io.stillpoint.mongodb.database.Address;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.bson.BsonArray;
import org.bson.BsonDocument;

/** A scratch database on MongoDB. */
final class MongoScratch extends GenericDatabase {
  private static final int SPACE_DIGITS = 8;
  private static final BsonDocument IS_ENTRY = BsonDocument.parse("{v: {$exists: true}}");

  private final MongoClient client;
  private final MongoDatabase database;
  private boolean created;

  MongoScratch(Map<String, String> instance) throws IOException {
    super(instance, "database");
    Address address = Settings.parse(Settings.SCHEMA.read(settings)).address();
    client =
        MongoClients.create(
            address
                .clientSettings()
                .readPreference(ReadPreference.primary())
                .writeConcern(WriteConcern.MAJORITY)
                .build());
    database = client.getDatabase(name);
  }

  @Override
  void create() {
    database.createCollection("probe");
    created = true;
    clear();
  }

  @Override
  String version() {
    return "MongoDB %s, Java driver %s"
        .formatted(
            database.runCommand(BsonDocument.parse("{buildInfo: 1}")).getString("version"),
            driverVersion());
  }

  private static String driverVersion() {
    try {
      // The compiler would inline the constant, but the installed bundle may have another driver.
      return (String) MongoDriverVersion.class.getField("VERSION").get(null);
    } catch (ReflectiveOperationException e) {
      return "unknown";
    }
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
    forEachEntry((collection, document) -> {
      String key = document.getString("_id").getValue().substring(SPACE_DIGITS);
      ByteBuffer value = ByteBuffer.wrap(document.getBinary("v").getData());
      entries.add(
          new Raw(ByteBuffer.wrap(HexFormat.of().parseHex(key)), value.position(HEADER_BYTES)));
    });
    return entries;
  }

  @Override
  Runnable backUp() {
    List<Runnable> steps = new ArrayList<>();
    forEachEntry((collection, document) ->
        steps.add(
            () -> collection.replaceOne(new BsonDocument("_id", document.get("_id")), document)));
    return () -> steps.forEach(Runnable::run);
  }

  /** Drops the collections, which needs fewer privileges than dropping the database. */
  @Override
  void clear() {
    abortTransactions();
    for (String each : database.listCollectionNames()) {
      database.getCollection(each).drop();
    }
  }

  /** A drop would wait over a minute for a transaction that a killed client has left open. */
  private void abortTransactions() {
    MongoDatabase admin = client.getDatabase("admin");
    List<BsonDocument> abandoned =
        List.of(
            BsonDocument.parse("{$currentOp: {idleSessions: true, localOps: true}}"),
            BsonDocument.parse(
                "{$match: {appName: 'stillpoint:" + name + "', transaction: {$exists: true}}}"),
            BsonDocument.parse("{$project: {id: '$lsid.id'}}"));
    for (BsonDocument session : admin.aggregate(abandoned, BsonDocument.class)) {
      admin.runCommand(new BsonDocument("killSessions", new BsonArray(List.of(session))));
    }
  }

  @Override
  public void close() {
    try (client) {
      if (created) {
        clear();
      }
    }
  }
}
