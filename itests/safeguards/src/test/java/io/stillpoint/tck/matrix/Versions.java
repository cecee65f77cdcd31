package io.stillpoint.tck.matrix;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.util.List;
import org.sqlite.SQLiteDataSource;

/**
 * The software versions used for a matrix run.
 *
 * @param sqlite the SQLite engine and driver
 * @param postgres the PostgreSQL server and driver, or empty if none was used
 * @param sqlite3 the independent reader for SQLite
 * @param psql the independent reader for PostgreSQL
 * @param commit the Git commit, or the release of an installed server
 * @param uncommitted the names of modified files, or empty
 */
record Versions(
    String sqlite,
    String postgres,
    String sqlite3,
    String psql,
    String commit,
    String uncommitted) {
  /** The release of an installed server, or null during a build. */
  private static final String RELEASE = System.getProperty("stillpoint.tck.release");

  /** Detects the versions. The server may be null. */
  static Versions detect(ScratchServer server) throws Exception {
    SQLiteDataSource source = new SQLiteDataSource();
    source.setUrl("jdbc:sqlite::memory:");
    String postgres = "";
    if (server != null) {
      try (Connection connection = server.connect()) {
        postgres = of(connection);
      }
    }
    try (Connection sqlite = source.getConnection()) {
      return new Versions(
          of(sqlite),
          postgres,
          IndependentReader.name("sqlite3"),
          IndependentReader.name("psql"),
          RELEASE == null ? git("rev-parse", "--short", "HEAD") : RELEASE,
          RELEASE == null ? git("status", "--porcelain").replaceAll("\\s+", " ") : "");
    }
  }

  String database(Store store) {
    return switch (store) {
      case SQLITE -> sqlite;
      case POSTGRES -> postgres;
      case MONGODB, CASSANDRA -> GenericDatabase.version(store);
    };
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
