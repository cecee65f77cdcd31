package io.stillpoint.system.dynamics;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.system.kill.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Updates a backend with very large and incomplete jars, on a server with a 256 MB heap. */
@Tag("RT-3")
class UnusualJarIT {
  private static final Map<String, String> SMALL_HEAP =
      Map.of("STILLPOINT_JAVA_OPTS", "-Xmx256m -XX:TieredStopAtLevel=1");

  @TempDir Path data;
  @TempDir Path jars;

  @Test
  void rejectsIncompleteJarBeforeSuspendingRequests() throws Exception {
    Path jar =
        BundleJar.without(
            jars.resolve("a.jar"), "9.0.0", "io/stillpoint/sqlite/SqliteComponent.class");
    try (ServerProcess server = ServerProcess.start(data, List.of(), SMALL_HEAP)) {
      String result = server.shell("backend:update", jar.toString());
      assertTrue(
          result.contains("lacks the class io.stillpoint.sqlite.SqliteComponent")
              && result.contains("Nothing was changed"),
          result);
    }
  }

  @Test
  @Tag("slow")
  void handlesEntryLargerThanTheHeap() throws Exception {
    Path first = BundleJar.withPadding(jars.resolve("a.jar"), "9.0.0", 300);
    try (ServerProcess server = ServerProcess.start(data, List.of(), SMALL_HEAP)) {
      server.command("backend:update", first.toString());
    }
    // After a restart, the server has no digest of the bundle, and no copy for a rollback.
    try (ServerProcess server = ServerProcess.start(data, List.of(), SMALL_HEAP)) {
      String same = server.shell("backend:update", first.toString());
      assertTrue(same.contains("ran it already"), same);
      server.command(
          "backend:update", BundleJar.withPadding(jars.resolve("b.jar"), "9.0.1", 300).toString());
      String bomb =
          server.shell(
              "backend:update",
              BundleJar.withPadding(jars.resolve("c.jar"), "9.0.2", 1100).toString());
      assertTrue(bomb.contains("more than 1024 MiB"), bomb);
      String log = Files.readString(data.resolve("log/stillpoint.log"));
      assertFalse(log.contains("OutOfMemoryError"), log);
    }
  }
}
