package io.stillpoint.system;

import io.stillpoint.fixtures.cassandra.CassandraTestServer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Configures and starts servers that store tables on Cassandra. */
public final class CassandraServers {
  /** The configuration file of the instance {@code ring}. */
  public static final String FILE = "io.stillpoint.cassandra-ring.cfg";

  private CassandraServers() {}

  /**
   * Returns the {@code etc/} files for the home instance {@code local} on SQLite and the instance
   * {@code ring}. The map is mutable.
   */
  public static Map<String, List<String>> config(String keyspace, String defaultInstance) {
    return new HashMap<>(
        Map.of(
            "io.stillpoint.sqlite-local.cfg",
            FelixServer.localConfig("path=${stillpoint.data}/data/local.db"),
            FILE,
            CassandraTestServer.config("ring", keyspace),
            "stillpoint.cfg",
            List.of("default=" + defaultInstance)));
  }

  /** Starts a server whose tables are on the shared Cassandra test node. */
  static FelixServer start(Path data, String keyspace) {
    FelixServer server = FelixServer.start(data, "local", config(keyspace, "ring"));
    server.awaitServing("ring");
    return server;
  }
}
