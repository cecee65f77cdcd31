package io.stillpoint.plugins.lifecycle;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.plugins.RejectedFile;
import io.stillpoint.plugins.jar.PluginState;
import io.stillpoint.plugins.jar.PluginStore;
import io.stillpoint.plugins.lifecycle.DeployedJars.Jar;
import io.stillpoint.support.concurrent.Failures;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that the jars of a plugin in {@code deploy/} have changed, and remembers what was
 * rejected. It acts once the jars are readable and unchanged between two polls. A partial copy is
 * unreadable, because the ZIP directory is written last.
 */
final class DeployWatcher {
  private static final Logger LOG = LoggerFactory.getLogger(DeployWatcher.class);

  /** How many polls an unreadable file must stay unchanged before it is rejected. */
  private static final int INCOMPLETE_JAR_POLLS = 15;

  private final Map<Subject, Watch> watches = new LinkedHashMap<>();
  private final Map<Subject, RejectedFile> rejected = new ConcurrentHashMap<>();
  private final DeployedJars deployed;
  private final PluginStore store;
  private final Deployer deployer;

  DeployWatcher(DeployedJars deployed, PluginStore store, Deployer deployer) {
    this.deployed = deployed;
    this.store = store;
    this.deployer = deployer;
  }

  /** Applies the detected changes. */
  @FunctionalInterface
  interface Deployer {
    /**
     * Follows a change, or throws {@link AdminException}.
     *
     * @param bundle the symbolic name; empty for a file that is no bundle
     * @param files all that now contain the bundle
     */
    void follow(Optional<String> bundle, List<Path> files);
  }

  /** A bundle, or else a file that is none. */
  private record Subject(Optional<String> bundle, Optional<Path> file) {
    static Subject of(Jar jar) {
      return new Subject(
          jar.bundle(), jar.bundle().isPresent() ? Optional.empty() : Optional.of(jar.file()));
    }
  }

  /** All that the outcome depends on. A command that changes the state may end a rejection. */
  private record Inputs(List<Jar> jars, Optional<PluginState> state) {}

  private static final class Watch {
    List<Jar> jars = List.of();
    String lastFile = "";
    int stablePolls;
    @Nullable Inputs processed;

    /** Notes the result of a poll, and returns whether all copying has ended. */
    boolean settles(List<Jar> now) {
      stablePolls = now.equals(jars) ? Math.min(stablePolls + 1, INCOMPLETE_JAR_POLLS) : 0;
      now.stream()
          .filter(jar -> !jars.contains(jar) || now.size() == 1)
          .forEach(jar -> lastFile = jar.file().getFileName().toString());
      jars = now;
      return stablePolls >= (now.stream().allMatch(Jar::readable) ? 1 : INCOMPLETE_JAR_POLLS);
    }
  }

  /** Scans the folder once. The caller must exclude concurrent polls and bundle changes. */
  void poll() {
    Map<Subject, List<Jar>> present =
        deployed.scan().stream().collect(Collectors.groupingBy(Subject::of));
    present.keySet().forEach(subject -> watches.putIfAbsent(subject, new Watch()));
    new LinkedHashMap<>(watches)
        .forEach((subject, watch) -> {
          if (watch.settles(present.getOrDefault(subject, List.of()))
              && !inputs(subject, watch).equals(watch.processed)) {
            process(subject, watch);
          }
        });
  }

  private void process(Subject subject, Watch watch) {
    try {
      deployer.follow(subject.bundle(), watch.jars.stream().map(Jar::file).toList());
      rejected.remove(subject);
      if (watch.jars.isEmpty()) {
        watches.remove(subject);
      }
    } catch (AdminException e) {
      LOG.warn("deploy/{}: {}", watch.lastFile, e.getMessage());
      rejected.put(subject, new RejectedFile(watch.lastFile, Failures.message(e)));
    } finally {
      watch.processed = inputs(subject, watch);
    }
  }

  private Inputs inputs(Subject subject, Watch watch) {
    return new Inputs(watch.jars, subject.bundle().map(store::stateOf));
  }

  /** Forgets a rejection, because a command has applied the files. Any thread may call this. */
  void accept(String bundle) {
    rejected.remove(new Subject(Optional.of(bundle), Optional.empty()));
  }

  /** Returns the rejections that still apply, ordered by file name. Any thread may call this. */
  List<RejectedFile> rejectedFiles() {
    return rejected.values().stream().sorted(Comparator.comparing(RejectedFile::name)).toList();
  }
}
