package io.stillpoint.sqlite.tck;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stillpoint.tck.harness.ContractAssertions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that commits are synced before they are acknowledged, by blocking the sync system calls.
 * Killing a process cannot show this, because the page cache survives.
 */
@Tag("LITE-6")
@Timeout(120)
@Tag("ci")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs LD_PRELOAD")
class SqliteSyncTest {
  /**
   * A preload library that blocks syncs while the file $HOLD_SYNC exists, and then creates
   * $HELD_SYNC.
   */
  private static final String HOLDING_SYNC =
      """
      #define _GNU_SOURCE
      #include <dlfcn.h>
      #include <fcntl.h>
      #include <stdlib.h>
      #include <unistd.h>
      static int held(const char *name, int fd) {
        while (access(getenv("HOLD_SYNC"), F_OK) == 0) {
          int made = open(getenv("HELD_SYNC"), O_CREAT | O_WRONLY, 0600);
          if (made >= 0) { close(made); }
          usleep(1000);
        }
        return ((int (*)(int)) dlsym(RTLD_NEXT, name))(fd);
      }
      int fsync(int fd) { return held("fsync", fd); }
      int fdatasync(int fd) { return held("fdatasync", fd); }
      """;

  @TempDir Path folder;

  @Test
  void syncsCommitBeforeAcknowledging() throws Exception {
    ContractAssertions.requireEqual(
        "LITE-6/synced-first",
        "nothing is acknowledged before it is synced",
        BlockedSyncProcess.SYNCED_FIRST,
        runWithSyncLibrary(BlockedSyncProcess.class));
  }

  /** Runs the held-commit contract in a child process and passes on its failure message. */
  @Test
  @Tag("CONF-2")
  void opensSnapshotWhileSyncIsBlocked() throws Exception {
    ContractAssertions.requireEqual(
        "CONF-2/held-sync",
        "the held-commit contract passes while syncs are blocked",
        HeldCommitProcess.PASSED,
        runWithSyncLibrary(HeldCommitProcess.class));
  }

  private String runWithSyncLibrary(Class<?> main) throws Exception {
    Path source = folder.resolve("holding.c");
    Path library = folder.resolve("holding.so");
    Files.writeString(source, HOLDING_SYNC);
    assumeTrue(
        succeeds("cc", "-shared", "-fPIC", "-o", library.toString(), source.toString(), "-ldl"),
        "not run: needs a C compiler as cc");
    String hold = folder.resolve("hold").toString();
    String held = folder.resolve("held").toString();
    return ChildJvm.run(
        main,
        Map.of("LD_PRELOAD", library.toString(), "HOLD_SYNC", hold, "HELD_SYNC", held),
        hold,
        held);
  }

  private static boolean succeeds(String... command) {
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      process.getInputStream().transferTo(java.io.OutputStream.nullOutputStream());
      return process.waitFor(20, TimeUnit.SECONDS) && process.exitValue() == 0;
    } catch (IOException | InterruptedException e) {
      return false;
    }
  }
}
