package io.stillpoint.plugins.lifecycle;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.plugins.jar.PluginJar;
import io.stillpoint.support.config.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.LoggerFactory;

/** Remembers the bundles that are so new that a quarantine rolls them back. Thread safe. */
final class Probation {
  private static final Duration DURATION = Duration.ofMinutes(10);

  private record Period(String sha256, Deadline end) {}

  /** By symbolic name. */
  private final Map<String, Period> periods = new ConcurrentHashMap<>();

  /**
   * Holds a file with the reason for each jar that has failed, until the other servers can be told.
   */
  private final Path folder;

  Probation(Path folder) {
    this.folder = folder;
  }

  void begin(PluginJar jar) {
    periods.put(jar.symbolicName(), new Period(jar.sha256(), Deadline.after(DURATION)));
  }

  void end(String symbolicName) {
    periods.remove(symbolicName);
  }

  void fail(String symbolicName, String reason) {
    Period period = periods.remove(symbolicName);
    try {
      if (period != null) {
        DurableFiles.replace(failureFile(period.sha256()), reason.getBytes(StandardCharsets.UTF_8));
      }
    } catch (IOException e) {
      LoggerFactory.getLogger(Probation.class)
          .warn("The other servers will keep this version of {}: {}", symbolicName, e.toString());
    }
  }

  /** Returns the symbolic names of the bundles on probation. */
  List<String> bundles() {
    periods.values().removeIf(period -> period.end().hasPassed());
    return List.copyOf(periods.keySet());
  }

  Optional<String> failure(String sha256) {
    try {
      return Files.exists(failureFile(sha256))
          ? Optional.of(Files.readString(failureFile(sha256)))
          : Optional.empty();
    } catch (IOException e) {
      throw new AdminException("Cannot read " + failureFile(sha256) + ": " + e);
    }
  }

  void forgetFailure(String sha256) throws IOException {
    Files.deleteIfExists(failureFile(sha256));
  }

  private Path failureFile(String sha256) {
    return folder.resolve(sha256 + ".failed");
  }
}
