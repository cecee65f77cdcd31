package io.stillpoint.plugins.config;

import io.stillpoint.support.concurrent.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.UnaryOperator;

/**
 * Reads {@code etc/}, and passes over the states that an editor leaves while it saves. Thread-safe.
 */
final class ConfigurationWatcher {
  private static final Duration SETTLING_TIME = Duration.ofMillis(250);

  private final Path etc;
  private final UnaryOperator<String> properties;
  private volatile LocalSources settled;

  ConfigurationWatcher(Path etc, UnaryOperator<String> properties) throws IOException {
    this.etc = etc;
    this.properties = properties;
    settled = LocalSources.read(etc, properties);
  }

  /** Returns the result of the last {@link #read}. Does not block. */
  LocalSources lastRead() {
    return settled;
  }

  /** Reads the files. Returns their previous state if they are still changing after a moment. */
  synchronized LocalSources read() throws IOException {
    LocalSources found = LocalSources.read(etc, properties);
    if (!found.equals(settled)
        && Wait.pause(SETTLING_TIME)
        && found.equals(LocalSources.read(etc, properties))) {
      settled = found;
    }
    return settled;
  }
}
