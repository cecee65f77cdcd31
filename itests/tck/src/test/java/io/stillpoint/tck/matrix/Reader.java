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
 * Reads a database past everything of ours: with {@code psql} or {@code sqlite3}, programs with a
 * build of their own of whatever they link. Where a program is missing, with a {@link PlainReader}.
 */
final class Reader implements AutoCloseable {
  /** Set to {@code jdbc}, it reads as on a machine without the programs. */
  private static final boolean PLAIN = "jdbc".equals(System.getProperty("stillpoint.tck.reader"));

  private final List<String> program;
  private final String password;
  private final List<String> plain;
  private WorkerProcess reader;

  private Reader(List<String> program, String password, List<String> plain) {
    this.program = program;
    this.password = password;
    this.plain = plain;
  }

  static Reader postgres(Address address, boolean plain) throws SQLException {
    StringBuilder place = new StringBuilder();
    place.append("host=").append(quoted(address.host()));
    place.append(" port=").append(address.port());
    place.append(" user=").append(quoted(address.user()));
    place.append(" dbname=").append(quoted(address.database()));
    place.append(" sslmode=").append(address.sslMode());
    if (!address.sslRootCertificate().isEmpty()) {
      place.append(" sslrootcert=").append(quoted(address.sslRootCertificate()));
    }
    place.append(" options='-c search_path=stillpoint,public'");
    return new Reader(
        plain || version("psql").isEmpty()
            ? null
            : List.of("psql", "-XAtqw", "-v", "ON_ERROR_STOP=1", "-d", place.toString(), "-c"),
        address.resolvePassword(),
        WorkerProcess.postgres(address, Path.of("none")));
  }

  private static String quoted(String value) {
    return "'" + value.replace("\\", "\\\\").replace("'", "\\'") + "'";
  }

  static Reader sqlite(Path file, boolean plain) {
    return new Reader(
        plain || version("sqlite3").isEmpty()
            ? null
            // Waits for whoever writes just now.
            : List.of("sqlite3", "-batch", "-cmd", ".timeout 10000", file.toString()),
        null,
        List.of("sqlite", file.toString()));
  }

  /** Who reads, for the table: the program as it names itself, or what is read with instead. */
  static String name(String name) {
    String version = version(name);
    return version.isEmpty()
        ? "a plain JDBC connection of a process of its own"
        : version.startsWith(name) ? version : name + " " + version.split(" ", -1)[0];
  }

  /** The program's version, as it says it; empty if there is none. */
  private static String version(String name) {
    try {
      return PLAIN ? "" : run(List.of(name, "--version"), null);
    } catch (IOException e) {
      return "";
    }
  }

  /** What a statement answers, as text: a line for each row, columns apart by a bar. */
  String value(String sql) throws IOException {
    if (program == null) {
      return plainly(sql);
    }
    List<String> command = new ArrayList<>(program);
    command.add(sql);
    return run(command, password);
  }

  /** Copies a SQLite file by the engine's online backup. */
  void backup(Path copy) throws IOException {
    value(program == null ? "backup to '" + copy + "'" : ".backup '" + copy + "'");
  }

  private String plainly(String sql) throws IOException {
    try {
      if (reader == null) {
        reader = WorkerProcess.begin(PlainReader.class, plain, null, List.of());
        reader.awaitReady();
      }
      String answer = reader.ask(sql.replace('\n', ' '));
      String said =
          new String(Base64.getDecoder().decode(answer.substring(1)), StandardCharsets.UTF_8);
      if (answer.charAt(0) != PlainReader.ANSWER) {
        throw new IllegalStateException(sql + ": " + said);
      }
      return said.strip();
    } catch (IOException | RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new IOException("the plain reader does not answer to " + sql, e);
    }
  }

  private static String run(List<String> command, String password) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    if (password != null) {
      builder.environment().put("PGPASSWORD", password);
    }
    Process process = builder.start();
    process.getOutputStream().close();
    String said =
        new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    try {
      if (!process.waitFor(60, TimeUnit.SECONDS) || process.exitValue() != 0) {
        throw new IllegalStateException(command + ": " + said);
      }
    } catch (InterruptedException e) {
      throw new IOException("interrupted while " + command.get(0) + " read", e);
    }
    return said;
  }

  @Override
  public void close() {
    if (reader != null) {
      reader.close();
    }
  }
}
