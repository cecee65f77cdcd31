package io.stillpoint.mongodb.testing;

import de.flapdoodle.embed.mongo.distribution.Version;
import de.flapdoodle.embed.mongo.transitions.Mongod;
import de.flapdoodle.embed.process.archives.ExtractedFileSet;
import de.flapdoodle.reverse.StateID;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/**
 * Finds or installs a real {@code mongod}: from the PATH, else from conda-forge with micromamba,
 * else from MongoDB's own downloads. {@code -Dstillpoint.mongodb=7.0} selects a version and ignores
 * the PATH.
 */
public final class MongoBinaries {
  private static final String REQUESTED = System.getProperty("stillpoint.mongodb");
  private static final String VERSION = REQUESTED == null ? "8.0" : REQUESTED;
  private static final Path CACHE =
      Path.of(System.getProperty("user.home"), ".cache", "stillpoint");
  private static final long INSTALL_MINUTES = 10;

  private static final List<String> failures = new ArrayList<>();
  private static Path mongod;

  private MongoBinaries() {}

  /**
   * Returns the executable. If there is none, skips the calling test, or fails it when {@code
   * CI=true}.
   */
  public static synchronized Path mongod() {
    if (mongod == null && failures.isEmpty()) {
      mongod =
          attempt("PATH", MongoBinaries::fromPath)
              .or(() -> attempt("conda-forge", MongoBinaries::fromConda))
              .or(() -> attempt("download", MongoBinaries::download))
              .orElse(null);
      if (mongod == null) {
        System.err.printf(
            "%n%1$s%nTHE MONGODB TESTS CANNOT RUN. Put mongod or micromamba on the PATH.%n%2$s%n%1$s%n",
            "*".repeat(80), String.join("\n", failures));
      }
    }
    if (mongod == null && Boolean.parseBoolean(System.getenv("CI"))) {
      throw new IllegalStateException("CI=true requires a mongod: " + failures);
    }
    Assumptions.assumeTrue(mongod != null, "not run: needs mongod " + failures);
    return mongod;
  }

  /** Returns the router's executable, or skips the calling test if the installation has none. */
  static Path mongos() {
    Path mongos = mongod().resolveSibling("mongos");
    Assumptions.assumeTrue(Files.exists(mongos), "not run: needs mongos");
    return mongos;
  }

  private static Optional<Path> attempt(String source, Callable<Path> find) {
    try {
      return Optional.of(find.call());
    } catch (Exception e) {
      // Report only the root cause: Flapdoodle's own message lists all system properties.
      Throwable cause = e;
      while (cause.getCause() != null) {
        cause = cause.getCause();
      }
      failures.add(source + ": " + cause);
      return Optional.empty();
    }
  }

  private static Path fromPath() throws IOException {
    if (REQUESTED != null) {
      throw new IOException("ignored because a version was requested");
    }
    return onPath("mongod");
  }

  private static Path onPath(String program) throws IOException {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
        .map(folder -> Path.of(folder, program))
        .filter(Files::isExecutable)
        .findFirst()
        .orElseThrow(() -> new IOException(program + " is not on the PATH"));
  }

  private static Path fromConda() throws IOException, InterruptedException {
    Path prefix = Files.createDirectories(CACHE).resolve("mongodb-" + VERSION);
    Path complete = prefix.resolve("installed");
    try (FileChannel lock =
        FileChannel.open(
            CACHE.resolve("mongodb.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      // Concurrent test JVMs install only once.
      lock.lock();
      if (!Files.exists(complete)) {
        Path log = CACHE.resolve("mongodb-install.log");
        Process install =
            new ProcessBuilder(
                    onPath("micromamba").toString(),
                    "create",
                    "-y",
                    "-p",
                    prefix.toString(),
                    "--override-channels",
                    "-c",
                    "conda-forge",
                    "mongodb=" + VERSION)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        if (!install.waitFor(INSTALL_MINUTES, TimeUnit.MINUTES) || install.exitValue() != 0) {
          install.destroyForcibly();
          throw new IOException("micromamba failed; see " + log);
        }
        Files.createFile(complete);
      }
    }
    return prefix.resolve("bin/mongod");
  }

  /** Downloads into Flapdoodle's cache, which outlives the returned state. */
  private static Path download() {
    Version.Main version = Version.Main.valueOf("V" + VERSION.replace('.', '_'));
    try (var files =
        Mongod.instance()
            .transitions(version)
            .walker()
            .initState(StateID.of(ExtractedFileSet.class))) {
      return files.current().executable();
    }
  }
}
