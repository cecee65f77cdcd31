package io.stillpoint.plugins.lifecycle;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.plugins.jar.DeployFolder;
import io.stillpoint.plugins.jar.Overrides;
import io.stillpoint.plugins.jar.PluginJar;
import io.stillpoint.plugins.jar.PluginOwners;
import io.stillpoint.plugins.jar.PluginState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Knows which bundle each jar in {@code deploy/} contains. Thread safe. */
final class DeployedJars {
  private final DeployFolder folder;
  private final Overrides overrides;
  private Map<Path, Jar> known = Map.of();

  DeployedJars(DeployFolder folder, Overrides overrides) {
    this.folder = folder;
    this.overrides = overrides;
  }

  /**
   * One version of a file.
   *
   * @param bundle the symbolic name. An unreadable file keeps the name that it had, so that
   *     overwriting a jar does not look like removing it. Empty if the file was never readable
   */
  record Jar(Path file, FileStamp stamp, Optional<String> bundle, boolean readable) {}

  /** Returns the jars, ordered by file name. Opens only those that have changed. */
  synchronized List<Jar> scan() {
    // The folder may be moved or unmounted temporarily; that must not uninstall its bundles.
    if (folder.exists()) {
      Map<Path, Jar> found = new LinkedHashMap<>();
      try {
        for (Path file : folder.jars()) {
          FileStamp.of(file).ifPresent(stamp -> found.put(file, identify(file, stamp)));
        }
      } catch (IOException e) {
        throw new AdminException("deploy/ cannot be read: " + e.getMessage());
      }
      known = found;
    }
    return List.copyOf(known.values());
  }

  /** Returns the owners of a plugin if it had the given state. */
  PluginOwners owners(PluginState state) {
    return overrides.owners(
        state,
        scan().stream()
            .filter(jar -> jar.bundle().equals(Optional.of(state.bundle())))
            .map(Jar::file)
            .toList());
  }

  private Jar identify(Path file, FileStamp stamp) {
    Jar before = known.get(file);
    if (before != null && before.stamp().equals(stamp)) {
      return before;
    }
    String bundle = PluginJar.symbolicName(file);
    return bundle.isEmpty()
        ? new Jar(file, stamp, Optional.ofNullable(before).flatMap(Jar::bundle), false)
        : new Jar(file, stamp, Optional.of(bundle), true);
  }
}
