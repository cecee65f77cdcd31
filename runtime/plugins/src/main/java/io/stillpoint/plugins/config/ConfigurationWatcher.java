package io.stillpoint.plugins.config;

import io.stillpoint.support.concurrent.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.osgi.framework.BundleContext;

/**
 * Reads {@code etc/}, and passes over the states that an editor leaves while it saves. Thread-safe.
 */
final class ConfigurationWatcher {
  private static final Duration SETTLING_TIME = Duration.ofMillis(250);

  private final Path etc;
  private final BundleContext context;
  private volatile LocalSources settled;

  ConfigurationWatcher(Path etc, BundleContext context) throws IOException {
    this.etc = etc;
    this.context = context;
    settled = LocalSources.read(etc, context);
  }

  /** Returns the result of the last {@link #read}. Does not block. */
  LocalSources lastRead() {
    return settled;
  }

  /** Reads the files. Returns their previous state if they are still changing after a moment. */
  synchronized LocalSources read() throws IOException {
    LocalSources found = LocalSources.read(etc, context);
    if (!found.equals(settled)
        && Wait.pause(SETTLING_TIME)
        && found.equals(LocalSources.read(etc, context))) {
      settled = found;
    }
    return settled;
  }
}
