package io.stillpoint.plugins.lifecycle;

import io.stillpoint.plugins.RejectedFile;
import io.stillpoint.plugins.jar.DeployFolder;
import io.stillpoint.plugins.jar.PluginJar;
import io.stillpoint.support.concurrent.Lookups;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects jars that are added to, changed in or removed from {@code deploy/}. A jar is processed
 * once it is readable and unchanged between two polls. A partial copy is unreadable, because the
 * ZIP directory is written last. Each version of a file is processed only once.
 */
final class DeployWatcher {
  private static final Logger LOG = LoggerFactory.getLogger(DeployWatcher.class);

  /** How many polls an unreadable file must stay unchanged before it is rejected. */
  private static final int INCOMPLETE_JAR_POLLS = 15;

  private final DeployFolder folder;
  private final Deployer deployer;

  private final Map<Path, Observation> observed = new HashMap<>();

  private final Map<Path, Processed> processed = new HashMap<>();

  private final Map<Path, RejectedFile> rejected = new ConcurrentSkipListMap<>();

  DeployWatcher(DeployFolder folder, Deployer deployer) {
    this.folder = folder;
    this.deployer = deployer;
  }

  private record Observation(FileStamp stamp, int stablePolls) {}

  /**
   * The last processed version of a file.
   *
   * @param stamp null if the content at this path has not been processed yet
   * @param symbolicName the bundle associated with the path
   * @param deployed whether that bundle was installed from this path, even if a rejected jar has
   *     overwritten the file since
   */
  private record Processed(@Nullable FileStamp stamp, String symbolicName, boolean deployed) {}

  /** Applies the detected changes. Each event method returns why it has failed, if it has. */
  interface Deployer {
    /** Handles a new or modified jar. */
    Optional<String> onAdded(Path jar);

    /** Handles the removal of a deployed jar. */
    Optional<String> onRemoved(String symbolicName);

    /**
     * Handles the removal of a rejected jar that had overwritten a deployed one, by restoring the
     * latter.
     */
    Optional<String> onRejectedRemoved(String symbolicName);

    boolean isInstalled(String symbolicName);
  }

  /** Scans the folder once. The caller must exclude concurrent polls and bundle changes. */
  void poll() throws IOException {
    if (!folder.exists()) {
      // The folder may be moved or unmounted temporarily; do not uninstall its bundles.
      return;
    }
    Set<Path> present = new HashSet<>();
    for (Path file : folder.jars()) {
      FileStamp stamp = FileStamp.of(file).orElse(null);
      if (stamp != null) {
        present.add(file);
        poll(file, stamp);
      }
    }
    observed.keySet().retainAll(present);
    for (Path file : List.copyOf(processed.keySet())) {
      if (!present.contains(file) && !Files.exists(file)) {
        Processed removed = Lookups.require(processed, file);
        processed.remove(file);
        onRemoved(file, removed, present);
      }
    }
  }

  private void onRemoved(Path file, Processed last, Set<Path> present) {
    boolean wasRejected = rejected.remove(file) != null;
    String name = last.symbolicName();
    if (!last.deployed() || followRename(name, present)) {
      return;
    }
    Optional<String> problem =
        wasRejected ? deployer.onRejectedRemoved(name) : deployer.onRemoved(name);
    if (wasRejected && problem.isEmpty()) {
      processed.put(folder.jarOf(name), new Processed(null, name, true));
    }
    recordOutcome(file, problem, name);
  }

  private void poll(Path file, FileStamp stamp) {
    Processed before = processed.get(file);
    if (before != null && stamp.equals(before.stamp())) {
      return;
    }
    Observation last = observed.get(file);
    int stablePolls = last != null && last.stamp().equals(stamp) ? last.stablePolls() + 1 : 0;
    observed.put(file, new Observation(stamp, stablePolls));
    String name = PluginJar.symbolicName(file);
    if (stablePolls == 0 || (name.isEmpty() && stablePolls < INCOMPLETE_JAR_POLLS)) {
      return;
    }
    processed.put(
        file,
        before != null && before.deployed()
            ? new Processed(stamp, before.symbolicName(), true)
            : new Processed(stamp, name, false));
    Optional<String> problem = deployer.onAdded(file);
    if (problem.isEmpty()) {
      processed.put(file, new Processed(stamp, name, true));
      if (!Files.exists(file)) {
        // The deployer renamed the jar after its bundle, so track the new path.
        processed.remove(file);
        processed.put(folder.jarOf(name), new Processed(null, name, true));
      }
    }
    recordOutcome(file, problem, "");
  }

  /**
   * Looks for the bundle under another file name, and returns whether it was found. That file
   * counts as deployed immediately, so that its removal is noticed even before it is processed.
   */
  private boolean followRename(String name, Set<Path> present) {
    for (Path file : present) {
      if (PluginJar.symbolicName(file).equals(name)) {
        Processed previous = processed.get(file);
        processed.put(file, new Processed(previous == null ? null : previous.stamp(), name, true));
        return true;
      }
    }
    return false;
  }

  /**
   * Records or clears the rejection of a file.
   *
   * @param running see {@link RejectedFile#running}
   */
  private void recordOutcome(Path file, Optional<String> problem, String running) {
    if (problem.isEmpty()) {
      rejected.remove(file);
    } else {
      LOG.warn("{}: {}", file, problem.get());
      rejected.put(file, new RejectedFile(file.getFileName().toString(), problem.get(), running));
    }
  }

  /** Returns the rejections that still apply. May be called from any thread. */
  List<RejectedFile> rejectedFiles() {
    rejected
        .values()
        .removeIf(file -> !file.running().isEmpty() && !deployer.isInstalled(file.running()));
    return List.copyOf(rejected.values());
  }
}
