package io.stillpoint.tck.matrix;

import io.stillpoint.postgres.database.Address;
import io.stillpoint.tck.process.WorkerProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Reads a database independently of the backend and its driver, with {@code psql} or {@code
 * sqlite3}. Falls back to a {@link JdbcReader} if the program is not installed.
 */
final class IndependentReader implements AutoCloseable {
  /** Forces the JDBC fallback. */
  private static final boolean FORCE_JDBC =
      "jdbc".equals(System.getProperty("stillpoint.tck.reader"));

  private final List<String> program;
  private final String password;
  private final List<String> jdbcArguments;
  private WorkerProcess reader;

  private IndependentReader(List<String> program, String password, List<String> jdbcArguments) {
    this.program = program;
    this.password = password;
    this.jdbcArguments = jdbcArguments;
  }

  static IndependentReader postgres(Address address, boolean forceJdbc) throws SQLException {
    StringBuilder connectionInfo = new StringBuilder();
    connectionInfo.append("host=").append(quoted(address.host()));
    connectionInfo.append(" port=").append(address.port());
    connectionInfo.append(" user=").append(quoted(address.user()));
    connectionInfo.append(" dbname=").append(quoted(address.database()));
    connectionInfo.append(" sslmode=").append(address.sslMode());
    if (!address.sslRootCertificate().isEmpty()) {
      connectionInfo.append(" sslrootcert=").append(quoted(address.sslRootCertificate()));
    }
    connectionInfo.append(" options='-c search_path=stillpoint,public'");
    return new IndependentReader(
        forceJdbc || version("psql").isEmpty()
            ? null
            : List.of(
                "psql", "-XAtqw", "-v", "ON_ERROR_STOP=1", "-d", connectionInfo.toString(), "-c"),
        address.resolvePassword(),
        WorkerProcess.postgres(address, Path.of("none")));
  }

  private static String quoted(String value) {
    return "'" + value.replace("\\", "\\\\").replace("'", "\\'") + "'";
  }

  static IndependentReader sqlite(Path file, boolean forceJdbc) {
    return new IndependentReader(
        forceJdbc || version("sqlite3").isEmpty()
            ? null
            // Wait for a concurrent writer instead of failing.
            : List.of("sqlite3", "-batch", "-cmd", ".timeout 10000", file.toString()),
        null,
        List.of("sqlite", file.toString()));
  }

  /** Returns the program's name and version, or a description of the fallback, for the report. */
  static String name(String name) {
    String version = version(name);
    return version.isEmpty()
        ? "plain JDBC in a separate process"
        : version.startsWith(name) ? version : name + " " + version.split(" ", -1)[0];
  }

  /** Returns the program's version output, or an empty string if it is unavailable. */
  private static String version(String name) {
    try {
      return FORCE_JDBC ? "" : run(List.of(name, "--version"), null);
    } catch (IOException e) {
      return "";
    }
  }

  /** Runs a statement and returns one line per row, with columns separated by {@code |}. */
  String query(String sql) throws IOException {
    if (program == null) {
      return queryThroughJdbc(sql);
    }
    List<String> command = new ArrayList<>(program);
    command.add(sql);
    return run(command, password);
  }

  /** Copies a SQLite database with the online backup API. */
  void backup(Path copy) throws IOException {
    query(program == null ? "backup to '" + copy + "'" : ".backup '" + copy + "'");
  }

  private String queryThroughJdbc(String sql) throws IOException {
    try {
      if (reader == null) {
        reader = WorkerProcess.launch(JdbcReader.class, jdbcArguments, null, List.of());
        reader.awaitReady();
      }
      String response = reader.call(sql.replace('\n', ' '));
      String output =
          new String(Base64.getDecoder().decode(response.substring(1)), StandardCharsets.UTF_8);
      if (response.charAt(0) != JdbcReader.SUCCESS) {
        throw new IllegalStateException(sql + ": " + output);
      }
      return output.strip();
    } catch (IOException | RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new IOException("the JDBC reader did not respond to " + sql, e);
    }
  }

  private static String run(List<String> command, String password) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    if (password != null) {
      builder.environment().put("PGPASSWORD", password);
    }
    Process process = builder.start();
    process.getOutputStream().close();
    String output =
        new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    try {
      if (!process.waitFor(60, TimeUnit.SECONDS) || process.exitValue() != 0) {
        throw new IllegalStateException(command + ": " + output);
      }
    } catch (InterruptedException e) {
      throw new IOException("interrupted while " + command.get(0) + " read", e);
    }
    return output;
  }

  @Override
  public void close() {
    if (reader != null) {
      reader.close();
    }
  }
}
