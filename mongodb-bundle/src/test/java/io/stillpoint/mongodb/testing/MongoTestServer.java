package io.stillpoint.mongodb.testing;

import com.mongodb.client.MongoDatabase;
import java.util.List;
import java.util.UUID;
import org.bson.BsonDocument;

/**
 * The one-member replica set that all tests in this JVM share. It starts on first use and stops
 * with the JVM.
 */
public final class MongoTestServer {
  private static MongoProcess server;

  private MongoTestServer() {}

  private static synchronized MongoProcess server() {
    if (server == null) {
      server = new ReplicaSet(1).primary();
      Runtime.getRuntime().addShutdownHook(new Thread(server::close));
    }
    return server;
  }

  public static String uri() {
    return server().uri();
  }

  /** Returns the product name and release series, such as "MongoDB 8.0". */
  public static String version() {
    return version(admin("{buildInfo: 1}"));
  }

  /** Like {@link #version()}, for the server that sent a {@code buildInfo} reply. */
  public static String version(BsonDocument buildInfo) {
    return "MongoDB "
        + buildInfo.getString("version").getValue().replaceFirst("(\\d+\\.\\d+).*", "$1");
  }

  /** Returns a random name for a scratch database, which MongoDB creates on first use (MONGO-5). */
  public static String createDatabase() {
    server();
    return "test_" + UUID.randomUUID().toString().replace("-", "");
  }

  public static void dropDatabase(String name) {
    database(name).drop();
  }

  /** Returns a handle that bypasses the backend. */
  public static MongoDatabase database(String name) {
    return server().client().getDatabase(name);
  }

  /** Runs a command, given as JSON, on the {@code admin} database. */
  public static BsonDocument admin(String json) {
    return server().admin(json);
  }

  /** Returns the lines of an {@code etc/io.stillpoint.mongodb-NAME.cfg} file. */
  public static List<String> config(String instance, String database) {
    return List.of("instance=" + instance, "uri=" + uri(), "database=" + database);
  }
}
