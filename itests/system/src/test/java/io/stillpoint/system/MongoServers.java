package io.stillpoint.system;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Configures and starts servers that store tables on MongoDB. */
public final class MongoServers {
  private MongoServers() {}

  /**
   * Returns the {@code etc/} files for the home instance {@code local} on SQLite and the instance
   * {@code mongo}. The map is mutable.
   */
  public static Map<String, List<String>> config(
      String uri, String database, String defaultInstance) {
    return new HashMap<>(
        Map.of(
            "io.stillpoint.sqlite-local.cfg",
                FelixServer.localConfig("path=${stillpoint.data}/data/local.db"),
            "io.stillpoint.mongodb-mongo.cfg",
                List.of("instance=mongo", "uri=" + uri, "database=" + database),
            "stillpoint.cfg", List.of("default=" + defaultInstance)));
  }

  /** Starts a server whose tables are on MongoDB. */
  static FelixServer start(Path data, String uri, String database) {
    FelixServer server = FelixServer.start(data, "local", config(uri, database, "mongo"));
    server.awaitServing("mongo");
    return server;
  }
}
