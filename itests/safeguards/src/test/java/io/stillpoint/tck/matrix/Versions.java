package io.stillpoint.tck.matrix;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.sqlite.SQLiteDataSource;

/**
 * The software versions used for a matrix run.
 *
 * @param databases the engine and driver of each backend that was used
 * @param sqlite3 the independent reader for SQLite
 * @param psql the independent reader for PostgreSQL
 * @param commit the Git commit, or the release of an installed server
 * @param uncommitted the names of modified files, or empty
 */
record Versions(
    Map<Store, String> databases, String sqlite3, String psql, String commit, String uncommitted) {
  /** The release of an installed server, or null during a build. */
  private static final String RELEASE = System.getProperty("stillpoint.tck.release");

  static Versions detect(Databases used) throws Exception {
    SQLiteDataSource source = new SQLiteDataSource();
    source.setUrl("jdbc:sqlite::memory:");
    Map<Store, String> databases = new EnumMap<>(Store.class);
    for (Store store : Store.values()) {
      GenericDatabase generic = used.generic(store);
      if (generic != null) {
        databases.put(store, generic.version());
      }
    }
    ScratchServer server = used.postgres();
    if (server != null) {
      try (Connection connection = server.connect()) {
        databases.put(Store.POSTGRES, of(connection));
      }
    }
    try (Connection sqlite = source.getConnection()) {
      databases.put(Store.SQLITE, of(sqlite));
      return new Versions(
          databases,
          IndependentReader.name("sqlite3"),
          IndependentReader.name("psql"),
          RELEASE == null ? git("rev-parse", "--short", "HEAD") : RELEASE,
          RELEASE == null ? git("status", "--porcelain").replaceAll("\\s+", " ") : "");
    }
  }

  String database(Store store) {
    return databases.get(store);
  }

  String reader(Store store) {
    return switch (store) {
      case SQLITE -> sqlite3;
      case POSTGRES -> psql;
      case MONGODB, CASSANDRA -> "the database's Java driver";
    };
  }

  private static String of(Connection connection) throws Exception {
    DatabaseMetaData data = connection.getMetaData();
    return data.getDatabaseProductName()
        + " "
        + data.getDatabaseProductVersion()
        + ", "
        + data.getDriverName()
        + " "
        + data.getDriverVersion();
  }

  private static String git(String... arguments) throws Exception {
    List<String> command = new java.util.ArrayList<>(List.of("git"));
    command.addAll(List.of(arguments));
    try {
      Process process = new ProcessBuilder(command).start();
      String output =
          new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
      return process.waitFor() == 0 ? output : "";
    } catch (IOException e) {
      // Git is not installed.
      return "";
    }
  }
}
