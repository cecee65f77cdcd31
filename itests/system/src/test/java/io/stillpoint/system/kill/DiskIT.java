package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stillpoint.tck.history.load.SdkTable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/**
 * Runs the server on a disk that is full, read-only or unable to sync. Failed writes must return
 * 500 or 503, acknowledged writes must survive, and the server must explain the remedy (OPS-9).
 *
 * <p>The test detected these manually injected defects: acknowledging a group commit that hit a
 * full disk, and acknowledging a write whose sync failed.
 */
@Tag("OPS-9")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs LD_PRELOAD and unshare")
class DiskIT {
  private static final Duration CREATE_TIMEOUT = Duration.ofSeconds(20);
  private static final String TABLE = "load";

  @Test
  void rejectsWritesOnFullDiskAndResumesWhenSpaceIsFreed(@TempDir Path data) throws Exception {
    assumeMounts();
    try (ServerProcess server = ServerProcess.start(data)) {
      server.stop();
    }
    Path files = data.resolve("data");
    String mount = "mount -t tmpfs -o size=16m,mode=0700 none '" + files + "' && exec \"$@\"";
    try (ServerProcess server =
            ServerProcess.start(data, List.of("unshare", "-m", "sh", "-c", mount, "sh"), Map.of());
        DynamoDbClient sdk = Workloads.connect(server)) {
      // The small file system exists only in the server's mount namespace.
      Path disk = Path.of("/proc/" + server.pid() + "/root" + files);
      Path ballast = disk.resolve("ballast");
      Files.write(ballast, new byte[4 << 20]);
      SdkTable.create(sdk, TABLE, CREATE_TIMEOUT);
      PutRecorder puts = new PutRecorder(sdk, TABLE);
      puts.putUntilFailure(100_000);
      assertServerErrors(puts);
      Workloads.await(
          "the server reports the full disk",
          () -> server.output().contains("is full: free some space"));
      // The instance reopens and reports no problem, and the data folder is on another disk.
      String health = server.shell("health:check");
      assertTrue(health.matches("(?s)1\n.*disk space +(FAILED|WARNING) [^\n]*local.*"), health);

      Files.delete(ballast);
      Workloads.await("a put succeeds again", () -> puts.tryPut());
      puts.assertDurable(sdk);
    }
  }

  @Test
  @Tag("slow")
  void needsOneFolderThatMayHoldNativeCode(@TempDir Path data) throws Exception {
    assumeMounts();
    Path cache = Files.createDirectory(data.resolve("cache"));
    String mount = "mount -t tmpfs -o noexec,mode=700 none '%s' && exec \"$@\"".formatted(cache);
    List<String> wrapper = List.of("unshare", "-m", "sh", "-c", mount, "sh");
    // The server still starts if it may run code from the temporary folder.
    ServerProcess.start(data, wrapper, Map.of()).close();

    Map<String, String> environment = Map.of("STILLPOINT_JAVA_OPTS", "-Djava.io.tmpdir=" + cache);
    AssertionError failure =
        assertThrows(AssertionError.class, () -> ServerProcess.start(data, wrapper, environment));
    assertTrue(
        failure.getMessage().contains("cannot be loaded from " + cache)
            && failure.getMessage().contains("noexec"),
        failure::getMessage);
  }

  @Test
  @Tag("slow")
  void refusesToStartOnReadOnlyDiskAndKeepsData(@TempDir Path data) throws Exception {
    assumeMounts();
    try (ServerProcess server = ServerProcess.start(data);
        DynamoDbClient sdk = Workloads.connect(server)) {
      SdkTable.create(sdk, TABLE, CREATE_TIMEOUT);
      PutRecorder puts = new PutRecorder(sdk, TABLE);
      puts.put(20);
      // A file system with files open for writing cannot be remounted read-only, so restart the
      // server.
      server.kill();
      String remount =
          "mount --bind '%1$s' '%1$s' && mount -o remount,bind,ro '%1$s' && exec \"$@\""
              .formatted(data);
      AssertionError failure =
          org.junit.jupiter.api.Assertions.assertThrows(
              AssertionError.class,
              () ->
                  ServerProcess.start(
                      data, List.of("unshare", "-m", "sh", "-c", remount, "sh"), Map.of()));
      assertTrue(failure.getMessage().contains(data.toString()), failure::getMessage);
      assertTrue(failure.getMessage().contains("ended with status"), failure::getMessage);
      assertFalse(failure.getMessage().contains("\tat "), failure::getMessage);
      server.start();
      try (DynamoDbClient next = Workloads.connect(server)) {
        puts.assertDurable(next);
      }
    }
  }

  @Test
  void doesNotAcknowledgeFailedSync(@TempDir Path data, @TempDir Path scratch) throws Exception {
    Path source =
        Path.of(System.getProperty("stillpoint.root"), "sqlite-bundle/src/test/c/failing-sync.c");
    Path library = scratch.resolve("failing-sync.so");
    assumeTrue(
        succeeds("cc", "-shared", "-fPIC", "-o", library.toString(), source.toString(), "-ldl"),
        "not run: needs a C compiler as cc");
    Path fail = scratch.resolve("fail");
    Map<String, String> environment =
        Map.of("LD_PRELOAD", library.toString(), "FAIL_SYNC", fail.toString());
    try (ServerProcess server = ServerProcess.start(data, List.of(), environment);
        DynamoDbClient sdk = Workloads.connect(server)) {
      SdkTable.create(sdk, TABLE, CREATE_TIMEOUT);
      PutRecorder puts = new PutRecorder(sdk, TABLE);
      puts.put(20);
      Files.createFile(fail);
      puts.putUntilFailure(1);
      assertServerErrors(puts);
      assertFalse(puts.tryPut(), "a write was acknowledged although syncs fail");
      Workloads.await(
          "the server reports the disk failure",
          () -> server.output().contains("The disk holding "));
      Files.delete(fail);
      Workloads.await("a put succeeds again", () -> puts.tryPut());
      puts.assertDurable(sdk);
      server.kill();
      server.start();
      try (DynamoDbClient next = Workloads.connect(server)) {
        puts.assertDurable(next);
      }
    }
  }

  private static void assertServerErrors(PutRecorder puts) {
    assertFalse(puts.failures().isEmpty(), "no put failed");
    for (int status : puts.failures()) {
      assertTrue(status == 500 || status == 503, () -> "statuses " + puts.failures());
    }
  }

  static void assumeMounts() {
    assumeTrue(
        succeeds("unshare", "-m", "mount", "-t", "tmpfs", "none", "/mnt"),
        "not run: needs root for unshare -m and mount");
  }

  private static boolean succeeds(String... command) {
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      process.getInputStream().transferTo(OutputStream.nullOutputStream());
      return process.waitFor(20, TimeUnit.SECONDS) && process.exitValue() == 0;
    } catch (IOException e) {
      return false;
    } catch (InterruptedException e) {
      throw new AssertionError("interrupted while running " + List.of(command), e);
    }
  }
}
