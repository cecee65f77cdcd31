package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.stillpoint.system.interop.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A PostgreSQL server with all its programs, which the embedded one lacks. micromamba installs each
 * major version once into {@code ~/.cache/stillpoint}.
 */
final class InstalledPostgres implements AutoCloseable {
  final Path bin;
  final Path data;
  final int port;
  private final Path folder;

  /**
   * Initializes a server in {@code folder/data}, with its WAL in {@code folder/wal}, and does not
   * start it.
   */
  InstalledPostgres(int version, Path folder, int port) throws Exception {
    this.folder = Files.createDirectories(folder);
    this.port = port;
    data = folder.resolve("data/postgres");
    Path home = Path.of(System.getProperty("user.home"), ".cache/stillpoint/postgresql-" + version);
    bin = home.resolve("bin");
    Programs.install(home, "pg_upgrade", "postgresql=" + version);
    run(
        "initdb",
        "--username=postgres",
        "--encoding=UTF8",
        "--no-locale",
        "--data-checksums",
        "--no-sync",
        "--wal-segsize=1",
        "--waldir=" + folder.resolve("wal/postgres"));
  }

  void start() throws Exception {
    run("pg_ctl", "start", "--log=postgres.log", "-o", "-c fsync=off -c unix_socket_directories=");
  }

  /** Starts the server, and creates the role and database of a {@link LoadedServer}. */
  void startAndSetUp() throws Exception {
    start();
    for (String sql : LoadedServer.SETUP) {
      run("psql", "-c", sql);
    }
  }

  boolean isRunning() {
    return Files.exists(data.resolve("postmaster.pid"));
  }

  /** Runs one of PostgreSQL's programs on this server, and returns its output. */
  String run(String program, String... arguments) throws Exception {
    return execute(folder, command(program, arguments));
  }

  String[] command(String program, String... arguments) {
    List<String> command =
        new ArrayList<>(
            List.of(
                "env", "PGHOST=localhost", "PGPORT=" + port, "PGUSER=postgres", "PGDATA=" + data));
    if (System.getProperty("user.name").equals("root")) {
      // PostgreSQL refuses to run as root.
      command.addAll(List.of("unshare", "--user"));
    }
    command.add(bin.resolve(program).toString());
    command.addAll(List.of(arguments));
    return command.toArray(String[]::new);
  }

  /** Runs any program, which must succeed, and returns its output. */
  static String execute(Path directory, String... command) throws Exception {
    return Programs.run(new ProcessBuilder(command).directory(directory.toFile()));
  }

  @Override
  public void close() {
    if (isRunning()) {
      assertDoesNotThrow(() -> run("pg_ctl", "stop", "--mode=immediate"));
    }
  }
}
