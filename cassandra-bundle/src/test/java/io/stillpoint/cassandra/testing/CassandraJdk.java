package io.stillpoint.cassandra.testing;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/** Finds a JDK 17, the newest release on which Cassandra 5.0 runs. */
final class CassandraJdk {
  private static final Optional<Path> HOME = find();

  private CassandraJdk() {}

  /**
   * Returns the executable. If there is none, skips the calling test, or fails it when {@code
   * CI=true}.
   */
  static Path java() {
    if (HOME.isEmpty() && Boolean.parseBoolean(System.getenv("CI"))) {
      throw new IllegalStateException("CI=true requires a JDK 17 for Cassandra. Set JAVA17_HOME.");
    }
    Assumptions.assumeTrue(HOME.isPresent(), "not run: Cassandra needs a JDK 17 in JAVA17_HOME");
    return HOME.orElseThrow().resolve("bin/java");
  }

  private static Optional<Path> find() {
    Optional<Path> home = candidates().filter(CassandraJdk::isRelease17).findFirst();
    if (home.isEmpty()) {
      System.err.printf(
          "%n%1$s%nTHE CASSANDRA TESTS CANNOT RUN. Install JDK 17 and set JAVA17_HOME.%n%1$s%n",
          "*".repeat(80));
    }
    return home;
  }

  /** Returns JAVA17_HOME if it is set; otherwise this JDK, its siblings and the system's JDKs. */
  private static Stream<Path> candidates() {
    String configured = System.getenv("JAVA17_HOME");
    if (configured != null) {
      return Stream.of(Path.of(configured));
    }
    File current = new File(System.getProperty("java.home"));
    Stream<File> installed =
        Stream.of(current.getParentFile(), new File("/usr/lib/jvm"))
            .map(File::listFiles)
            .filter(Objects::nonNull)
            .flatMap(Stream::of);
    return Stream.concat(Stream.of(current), installed).map(File::toPath);
  }

  private static boolean isRelease17(Path home) {
    try {
      return Files.readString(home.resolve("release")).contains("JAVA_VERSION=\"17");
    } catch (IOException notAJdk) {
      return false;
    }
  }
}
