package io.stillpoint.sqlite;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests behavior on a full disk and after a failed sync (OPS-9). */
@Tag("OPS-9")
@Timeout(120)
@Tag("ci")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs LD_PRELOAD and unshare")
class DiskTest {
  /** A preload library that fails syncs while a given file exists. The system tests also use it. */
  private static final Path FAILING_SYNC = Path.of("src", "test", "c", "failing-sync.c");

  @TempDir Path folder;

  @Test
  void rejectsWritesOnFullDiskAndRecovers() throws Exception {
    List<String> output =
        runWithDisk(
            folder,
            "8m",
            "fill",
            folder.resolve("t.db").toString(),
            folder.resolve("ballast").toString());
    assertEquals("refused Transient", output.get(0), output::toString);
    assertTrue(output.get(1).contains("is full: free some space"), output::toString);
    assertEquals(
        List.of("later Transient", "lost 0", "appeared 0", "again Applied"),
        output.subList(2, output.size()));
  }

  @Test
  @Tag("LITE-5")
  void keepsServingAfterCopyToFullDisk() throws Exception {
    Path small = Files.createDirectory(folder.resolve("small"));
    Path target = small.resolve("copy.db");
    List<String> output =
        runWithDisk(small, "32k", "copy", folder.resolve("t.db").toString(), target.toString());
    assertTrue(output.get(0).startsWith("refused " + target + ": "), output::toString);
    assertTrue(output.get(0).contains("disk is full"), output::toString);
    assertEquals(List.of("left 0", "later Applied"), output.subList(1, output.size()));
  }

  @Test
  void reopensWithoutAcknowledgingFailedSync() throws Exception {
    Path library = folder.resolve("failing.so");
    assumeTrue(
        succeeds(
            "cc", "-shared", "-fPIC", "-o", library.toString(), FAILING_SYNC.toString(), "-ldl"),
        "not run: needs a C compiler as cc");
    Path switchFile = folder.resolve("fail");
    ProcessBuilder builder =
        new ProcessBuilder(
            ChildProcess.command("sync", folder.resolve("t.db").toString(), switchFile.toString()));
    builder.environment().put("LD_PRELOAD", library.toString());
    builder.environment().put("FAIL_SYNC", switchFile.toString());
    List<String> output = run(builder);
    assertEquals("before Applied", output.get(0), output::toString);
    assertEquals("failed Unknown", output.get(1), output::toString);
    assertTrue(output.get(2).startsWith("reason The disk holding "), output::toString);
    assertEquals(
        List.of("closed Transient", "before true", "half false", "closed true", "again Applied"),
        output.subList(3, output.size()));
  }

  /** Runs a child with a small private tmpfs mounted on the given folder. */
  private static List<String> runWithDisk(Path mountPoint, String size, String... arguments)
      throws Exception {
    assumeTrue(succeeds("unshare", "-m", "true"), "not run: unshare -m needs root");
    List<String> command = new ArrayList<>(List.of("unshare", "-m", "sh", "-c"));
    command.add("mount -t tmpfs -o size=" + size + " none '" + mountPoint + "' && exec \"$@\"");
    command.add("sh");
    command.addAll(ChildProcess.command(arguments));
    return run(new ProcessBuilder(command));
  }

  private static boolean succeeds(String... command) {
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      process.getInputStream().transferTo(java.io.OutputStream.nullOutputStream());
      return process.waitFor(20, TimeUnit.SECONDS) && process.exitValue() == 0;
    } catch (java.io.IOException | InterruptedException e) {
      return false;
    }
  }

  private static List<String> run(ProcessBuilder builder) throws Exception {
    Process child = builder.redirectErrorStream(true).start();
    try {
      String output = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertTrue(child.waitFor(20, TimeUnit.SECONDS), "the child must exit");
      assertEquals(0, child.exitValue(), output);
      return output.lines().toList();
    } finally {
      child.destroyForcibly();
    }
  }
}
