package io.stillpoint.system;

import io.stillpoint.fixtures.postgres.TestServer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Configures and starts servers that store tables on PostgreSQL. */
public final class PostgresServers {
  private static final String POSTGRES = "io.stillpoint.postgres-pg.cfg";

  private PostgresServers() {}

  /** Returns configuration lines for the instance {@code pg}. */
  public static List<String> instanceConfig(String database) {
    return instanceConfig(TestServer.port(), database);
  }

  private static List<String> instanceConfig(int port, String database) {
    return List.of(
        "instance=pg", "port=" + port, "database=" + database, "user=postgres", "sslMode=disable");
  }

  /**
   * Returns the {@code etc/} files for three instances: {@code local} on SQLite, {@code pg} on
   * PostgreSQL, and {@code apart} on PostgreSQL with a separate catalog database.
   *
   * @param databases the database of {@code pg}, then the data and catalog databases of {@code
   *     apart}
   */
  public static Map<String, List<String>> threeInstanceConfig(String home, List<String> databases) {
    List<String> apart = new ArrayList<>(instanceConfig(databases.get(1)));
    apart.set(0, "instance=apart");
    apart.add("catalogDatabase=" + databases.get(2));
    return Map.of(
        "io.stillpoint.sqlite-local.cfg",
        List.of("instance=local", "path=${stillpoint.data}/data/local.db"),
        POSTGRES,
        instanceConfig(databases.get(0)),
        "io.stillpoint.postgres-apart.cfg",
        apart,
        "stillpoint.cfg",
        List.of("home=" + home));
  }

  /** Starts a server with its tables on PostgreSQL and its metadata store on SQLite. */
  public static FelixServer start(Path data, String database) {
    FelixServer server =
        FelixServer.start(
            data,
            "local",
            Map.of(
                "io.stillpoint.sqlite-local.cfg",
                FelixServer.localConfig("path=" + data.resolve("data/local.db")),
                POSTGRES,
                instanceConfig(database),
                "stillpoint.cfg",
                List.of("default=pg")));
    server.awaitServing("pg");
    return server;
  }

  /** Starts a server with both its tables and its metadata store on PostgreSQL. */
  static FelixServer startWithPostgresHome(Path data, String database) {
    return FelixServer.start(data, "pg", homeConfig(database));
  }

  /** Returns the {@code etc/} files for a home instance on the shared PostgreSQL test server. */
  public static Map<String, List<String>> homeConfig(String database) {
    return homeConfig(TestServer.port(), database);
  }

  /** Returns the {@code etc/} files for a home instance on the PostgreSQL server at a port. */
  public static Map<String, List<String>> homeConfig(int port, String database) {
    return Map.of(POSTGRES, instanceConfig(port, database), "stillpoint.cfg", List.of("home=pg"));
  }
}
