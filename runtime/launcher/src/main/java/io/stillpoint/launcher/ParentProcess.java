package io.stillpoint.launcher;

import io.stillpoint.launcher.error.ExitStatus;
import io.stillpoint.support.concurrent.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Stops a server of the npm package's command when its parent ends (DEV-4). That parent, such as
 * {@code npx}, holds no {@link ParentPipe}.
 *
 * @param pid the parent that the child had at the start
 */
record ParentProcess(ProcessHandle child, long pid) {
  private static final Duration INTERVAL = Duration.ofMillis(250);

  /**
   * Watches on a new thread, if the script has named a parent. Install the {@link ShutdownHook}
   * first.
   */
  static void watchIfRequested() {
    Long pid = Long.getLong("stillpoint.parent");
    if (pid == null) {
      return;
    }
    List<ParentProcess> parents = new ArrayList<>();
    parents.add(new ParentProcess(ProcessHandle.current(), pid));
    // npm runs a command through "sh -c", and that shell outlives a killed npm.
    ProcessHandle.of(pid)
        .filter(ParentProcess::isCommandShell)
        .flatMap(ParentProcess::of)
        .ifPresent(parents::add);
    Threads.start("stillpoint-parent-process", () -> exitAfterAny(parents));
  }

  private static Optional<ParentProcess> of(ProcessHandle child) {
    return child.parent().map(parent -> new ParentProcess(child, parent.pid()));
  }

  private static boolean isCommandShell(ProcessHandle process) {
    return process.info().commandLine().orElse("").matches("(?s)\\S*sh -c .*");
  }

  private static void exitAfterAny(List<ParentProcess> parents) {
    try {
      while (parents.stream().noneMatch(ParentProcess::hasEnded)) {
        // Wait needs the API bundle, which the launcher cannot load.
        Thread.sleep(INTERVAL.toMillis());
      }
      System.exit(ExitStatus.OK.code());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** An orphan gets a new parent at once, whereas Java counts a zombie as alive. */
  private boolean hasEnded() {
    return child.parent().filter(parent -> parent.pid() != pid).isPresent();
  }
}
