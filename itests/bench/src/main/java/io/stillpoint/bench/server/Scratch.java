package io.stillpoint.bench.server;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A temporary folder on disk. Closing it deletes the folder and its contents. */
public record Scratch(Path path) implements AutoCloseable {
  public static Scratch create(String prefix) throws IOException {
    return new Scratch(Files.createTempDirectory(root(), prefix + "-"));
  }

  /**
   * Returns the parent of all scratch folders, inside the build directory.
   *
   * @throws IOException if it is on a memory file system, where syncs cost nothing
   */
  public static Path root() throws IOException {
    Path project = Path.of(System.getProperty("stillpoint.root", "")).toAbsolutePath();
    Path root = Files.createDirectories(project.resolve("itests/bench/target/scratch"));
    String type = Files.getFileStore(root).type();
    if (type.equals("tmpfs") || type.equals("ramfs")) {
      throw new IOException(root + " is on " + type + "; benchmarks of synced writes need a disk");
    }
    return root;
  }

  public Path resolve(String name) {
    return path.resolve(name);
  }

  /** Returns the default SQLite database of a Stillpoint server started in this folder. */
  public Path sqliteFile() {
    return ServerKind.dataFolder(path).resolve("data/local.db");
  }

  /**
   * Configures a server in this folder with its home on SQLite and a backend's instance {@code
   * main} as the default.
   */
  public void configureDefault(String backend, List<String> instance) throws IOException {
    Files.write(configureHome("main").resolve("io.stillpoint." + backend + "-main.cfg"), instance);
  }

  /**
   * Configures a server in this folder with its home on SQLite and any instance as the default.
   *
   * @param config the instance's file, whose name selects the backend
   * @param bundle the backend's jar, or null if the server ships it
   */
  public void configureDefault(Path config, @Nullable Path bundle) throws IOException {
    Properties values = new Properties();
    values.load(new StringReader(Files.readString(config)));
    String instance = values.getProperty("instance", "").strip();
    if (instance.isEmpty()
        || instance.equals("local")
        || !config.getFileName().toString().matches(".+-.+\\.cfg")) {
      throw new IOException(
          config + " must be named PID-NAME.cfg, and set 'instance' to a name other than 'local'.");
    }
    Files.copy(config, configureHome(instance).resolve(config.getFileName()));
    if (bundle != null) {
      Path deploy = Files.createDirectories(ServerKind.dataFolder(path).resolve("deploy"));
      // The server rejects a jar that others can modify.
      for (Path each : List.of(deploy, Files.copy(bundle, deploy.resolve("custom.jar")))) {
        Files.setPosixFilePermissions(each, PosixFilePermissions.fromString("rwx------"));
      }
    }
  }

  /** Returns the configuration folder. */
  private Path configureHome(String defaultInstance) throws IOException {
    Path etc = Files.createDirectories(ServerKind.dataFolder(path).resolve("etc"));
    Files.write(
        etc.resolve("io.stillpoint.sqlite-local.cfg"),
        List.of("instance=local", "path=" + sqliteFile()));
    Files.writeString(etc.resolve("stillpoint.cfg"), "default=" + defaultInstance + "\n");
    return etc;
  }

  @Override
  public void close() throws IOException {
    try (Stream<Path> files = Files.walk(path)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    }
  }
}
