package io.stillpoint.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.stillpoint.launcher.testing.FakeBundle;
import io.stillpoint.launcher.testing.Installation;
import io.stillpoint.launcher.testing.StillpointProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a foreground server's output, its files and each way to stop it. */
class ServerLifecycleIT {
  @TempDir Path folder;

  private Installation stillpoint;

  @BeforeEach
  void install() throws Exception {
    stillpoint = Installation.in(folder);
  }

  @AfterEach
  void end() {
    stillpoint.close();
  }

  @Test
  @Tag("OPS-2")
  void printsBanner() throws Exception {
    StillpointProcess server = stillpoint.serve("--data", "my tables");

    Path data = folder.toRealPath().resolve("my tables");
    server.awaitLine("endpoint  http://127.0.0.1:12345");
    server.awaitLine("data      " + data);
    server.awaitLine("stillpoint shell --data '" + data + "'");
    server.awaitLine(
        "aws dynamodb list-tables --region us-east-1 --endpoint-url http://127.0.0.1:12345");
    assertEquals("Stillpoint", server.out().get(0).split(" ", -1)[0], server::transcript);
    assertEquals(List.of(), server.err(), "warnings during a normal startup");
  }

  @Test
  @Tag("OPS-2")
  void bannerCommandsWorkFromAnyDirectory() throws Exception {
    Path link = Files.createSymbolicLink(folder.resolve("sp"), stillpoint.script());
    StillpointProcess server = stillpoint.run(List.of("./" + link.getFileName()));
    server.awaitLine("serves DynamoDB requests");
    server.awaitLine("Ctrl-C, or ");
    String line =
        server.out().stream().filter(each -> each.contains("Ctrl-C, or ")).findAny().orElseThrow();
    String stop = line.substring(line.indexOf("or ") + "or ".length());

    StillpointProcess stopped = stillpoint.run(List.of("sh", "-c", "cd / && " + stop));

    assertEquals(0, stopped.awaitExit(), stopped::transcript);
    assertEquals(0, server.awaitExit(), server::transcript);
  }

  @Test
  @Tag("OPS-2")
  void createsOwnerOnlyDataFolder() throws Exception {
    stillpoint.serve("--data", "d");

    for (String part : List.of("", "data", "etc", "deploy", "run", "log", "cache")) {
      assertEquals("rwx------", mode("d/" + part), part);
    }
    assertEquals("rw-------", mode("d/run/shell.sock"));
    assertEquals("rw-------", mode("d/etc/stillpoint.cfg"));
    assertTrue(
        Files.readString(folder.resolve("d/etc/io.stillpoint.sqlite-local.cfg"))
            .contains("path=${stillpoint.data}/data/local.db"));
  }

  private String mode(String path) throws Exception {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(folder.resolve(path)));
  }

  @Test
  @Tag("OPS-2")
  void doesNotRecreateDeletedConfiguration() throws Exception {
    stillpoint.serve("--data", "d");
    assertEquals(0, stillpoint.start("stop", "--data", "d").awaitExit());
    Path local = folder.resolve("d/etc/io.stillpoint.sqlite-local.cfg");
    Files.delete(local);

    stillpoint.serve("--data", "d");

    assertFalse(Files.exists(local));
  }

  @Test
  @Tag("OPS-8")
  void stopsBundlesInReverseOrderOnSigterm() throws Exception {
    stillpoint
        .bundle("2-storage", "below", Map.of(FakeBundle.STOP_LINE, "storage stops"))
        .bundle("6-above", "above", Map.of(FakeBundle.STOP_LINE, "endpoint stops"));
    StillpointProcess server = stillpoint.serve("--data", "d");

    server.terminate();

    assertEquals(0, server.awaitExit(), server::transcript);
    List<String> out = server.out();
    List<String> stops = out.subList(out.size() - 4, out.size());
    assertTrue(stops.get(0).startsWith("Stopping"), server::transcript);
    assertEquals(List.of("endpoint stops", "storage stops", "Stopped."), stops.subList(1, 4));
    assertEquals(List.of(), server.err());
    assertFalse(Files.exists(folder.resolve("d/run/shell.sock")));
  }

  @Test
  @Tag("OPS-8")
  @Tag("HA-5")
  void stopsOnSigintWithoutDrain() throws Exception {
    assumeFalse(ignoresInterrupts(), "not run: started in the background, where SIGINT is ignored");
    StillpointProcess server = stillpoint.serve("--data", "d", "--drain", "3600");

    String pid = Long.toString(server.process().pid());
    assertEquals(0, new ProcessBuilder("kill", "-INT", pid).start().waitFor());

    assertEquals(0, server.awaitExit(), server::transcript);
    server.awaitLine("Stopped.");
  }

  @Test
  @Tag("HA-5")
  void drainsFromShellUntilSecondRequest() throws Exception {
    StillpointProcess server = stillpoint.serve("--data", "d", "--drain", "3600");

    assertEquals(0, stillpoint.start("server:stop", "--data", "d").awaitExit());

    server.awaitLine("Draining for 3600 s");
    assertEquals(0, stillpoint.start("stop", "--data", "d").awaitExit());
    assertEquals(0, server.awaitExit(), server::transcript);
  }

  /** Returns whether SIGINT is ignored, as in background jobs. Child processes inherit that. */
  private static boolean ignoresInterrupts() throws IOException {
    Path status = Path.of("/proc/self/status");
    return Files.exists(status)
        && Files.readAllLines(status).stream()
            .filter(line -> line.startsWith("SigIgn:"))
            .anyMatch(line -> (Long.parseUnsignedLong(line.substring(7).strip(), 16) & 2) != 0);
  }

  @Test
  @Tag("OPS-8")
  void stopsOnSigtermDuringStartup() throws Exception {
    stillpoint.bundle(
        "home", Map.of(FakeBundle.HOME, "stillpoint.instance=local;stillpoint.status=CONNECTING"));
    stillpoint.bundle("6-above", "above", Map.of(FakeBundle.START_LINE, "all started"));
    StillpointProcess server = stillpoint.start("--data", "d");
    server.awaitLine("all started");

    server.terminate();

    assertEquals(0, server.awaitExit(), server::transcript);
    server.awaitLine("Stopped.");
  }

  @Test
  @Tag("OPS-2")
  void stopCommandWaitsForExit() throws Exception {
    StillpointProcess server = stillpoint.serve("--data", "d", "--drain", "1");

    StillpointProcess stop = stillpoint.start("stop", "--data", "d");

    assertEquals(0, stop.awaitExit(), stop::transcript);
    assertEquals(List.of("Stopped the server on d."), stop.out());
    assertEquals(0, server.awaitExit(), server::transcript);
    assertEquals(3, stillpoint.start("stop", "--data", "d").awaitExit());
  }

  @Test
  @Tag("OPS-2")
  void stopsFromShellDuringStartup() throws Exception {
    stillpoint.bundle(
        "home", Map.of(FakeBundle.HOME, "stillpoint.instance=local;stillpoint.status=CONNECTING"));
    stillpoint.bundle("6-above", "above", Map.of(FakeBundle.START_LINE, "all started"));
    StillpointProcess server = stillpoint.start("--data", "d");
    server.awaitLine("all started");

    StillpointProcess stop = stillpoint.start("server:stop", "--data", "d");

    assertEquals(0, stop.awaitExit(), stop::transcript);
    assertEquals(0, server.awaitExit(), server::transcript);
    assertEquals(List.of(), server.err());
  }

  /** The shutdown timeout applies to server:stop as well as to signals. */
  @Test
  @Tag("OPS-8")
  @Tag("slow")
  void exitsWhenBundleBlocksShutdown() throws Exception {
    stillpoint.bundle("blocking", Map.of(FakeBundle.STOP_BLOCKS, "yes"));
    StillpointProcess server = stillpoint.serve("--data", "d");

    assertEquals(0, stillpoint.start("server:stop", "--data", "d").awaitExit());

    assertEquals(1, server.awaitExit(), server::transcript);
    assertTrue(
        server.err().get(0).startsWith("stillpoint: shutdown did not finish within 20 s"),
        server::transcript);
  }

  @Test
  @Tag("OPS-2")
  void deletesTemporaryFolderOnExit() throws Exception {
    StillpointProcess server = stillpoint.serve("--in-memory");
    String line = server.awaitLine("  data      ");
    Path data = Path.of(line.strip().split("\\s+", 3)[1]);
    assertTrue(
        Files.readString(data.resolve("etc/io.stillpoint.sqlite-local.cfg"))
            .contains("memory=true"));
    server.awaitLine("stillpoint shell --data " + data);

    assertEquals(0, stillpoint.start("stop", "--data", data.toString()).awaitExit());

    assertEquals(0, server.awaitExit(), server::transcript);
    assertFalse(Files.exists(data), data.toString());
    assertFalse(
        Files.exists(folder.resolve("stillpoint-data")), "the default data folder was created");
  }

  @Test
  @Tag("OPS-2")
  void restartsAfterKill() throws Exception {
    StillpointProcess killed = stillpoint.serve("--data", "d");
    killed.kill();
    killed.awaitExit();

    StillpointProcess client = stillpoint.start("table:list", "--data", "d");
    assertEquals(3, client.awaitExit(), client::transcript);

    stillpoint.serve("--data", "d");
  }
}
