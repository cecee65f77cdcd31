package io.stillpoint.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.launcher.testing.Installation;
import io.stillpoint.launcher.testing.StillpointProcess;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the backend, poller and health commands against the built server. */
@Tag("OPS-1")
@Tag("OPS-4")
@Tag("OPS-7")
class OperatorIT {
  @TempDir static Path folder;

  private static Installation stillpoint;

  @BeforeAll
  static void startServer() throws Exception {
    stillpoint = Installation.built(folder);
    stillpoint.serve("--data", "d", "--port", "0");
  }

  @AfterAll
  static void stopServer() {
    stillpoint.close();
  }

  /** Runs the lines in one session and asserts the exit status of the last one. */
  private StillpointProcess shell(int status, String... lines) throws Exception {
    StillpointProcess shell = stillpoint.start("shell", "--data", "d");
    try (OutputStream in = shell.process().getOutputStream()) {
      in.write((String.join("\n", lines) + "\n").getBytes(StandardCharsets.UTF_8));
    }
    assertEquals(status, shell.awaitExit(), shell::transcript);
    return shell;
  }

  private static void assertShows(StillpointProcess shell, String pattern) {
    assertTrue(shell.out().stream().anyMatch(line -> line.matches(pattern)), shell::transcript);
  }

  @Test
  void stopsDiagnosesAndRestartsBackend() throws Exception {
    StillpointProcess refused = shell(1, "backend:stop sqlite");
    assertTrue(
        refused.err().get(0).startsWith("Cannot stop sqlite: it provides the home instance"),
        refused::transcript);
    assertShows(shell(0, "backend:list"), "local +sqlite +SERVING.*");
    StillpointProcess mistaken = shell(1, "backend:stop local --yes");
    assertTrue(
        mistaken.err().get(0).endsWith("'local' is an instance of sqlite."), mistaken::transcript);

    StillpointProcess stopped =
        shell(
            1, "backend:stop sqlite --yes", "backend:list", "instance:diag local", "health:check");
    assertShows(stopped, "local +sqlite +ABSENT.*");
    assertShows(stopped, "local: .*backend:start sqlite\\.");
    assertShows(stopped, "Stopped io\\.stillpoint\\.sqlite .* Instances: local\\..*");
    assertShows(stopped, "Bundle: +io\\.stillpoint\\.sqlite .*, STOPPED");
    assertShows(stopped, "Next step: +Run backend:start sqlite\\.");
    assertShows(stopped, "metadata store +FAILED .*");
    assertShows(stopped, "instances +FAILED +local: .*");
    assertShows(stopped, "tables +FAILED .*");
    assertTrue(stopped.err().get(0).endsWith(" problems found."), stopped::transcript);

    StillpointProcess started =
        shell(
            0,
            "backend:start sqlite",
            "backend:start sqlite --json",
            "instance:info local",
            "health:check");
    assertShows(started, "Started .* Serving: local\\.");
    assertShows(started, ".*\"backend\":\"sqlite\",\"serving\":\\[\"local\"\\].*");
    assertShows(started, "Calls in flight: +\\d+ of 64");
    assertShows(started, "instances +OK +local: SERVING");
    String log = Files.readString(folder.resolve("d/log/audit.log")).replace('"', '\'');
    for (String audited :
        List.of(
            "'backend:stop','resource':'sqlite','result':'failed','detail':'Cannot stop",
            "'backend:stop','resource':'sqlite --yes','result':'done'",
            "'backend:start','resource':'sqlite','result':'done'")) {
      assertTrue(log.contains(audited), log);
    }
  }

  @Test
  void listsConfigurationWithoutBackend() throws Exception {
    Path file = folder.resolve("d/etc/com.example.shelves-far.cfg");
    Files.writeString(file, "instance=far\n");
    StillpointProcess diag = awaitDiagnosis("far", "No installed backend reads");
    assertTrue(
        diag.transcript()
            .contains(
                "begin with io.stillpoint.cassandra- or io.stillpoint.mongodb- or io.stillpoint.postgres- or io.stillpoint.sqlite-."),
        diag::transcript);
    StillpointProcess list = shell(0, "backend:list");
    assertShows(list, "far +ABSENT");
    assertShows(list, "far: +No installed backend reads .*com\\.example\\.shelves-far\\.cfg; .*");
    remove(file, "far");
  }

  @Test
  void diagnosisOmitsConfigurationValues() throws Exception {
    Path file = folder.resolve("d/etc/io.stillpoint.sqlite-bad.cfg");
    Files.writeString(file, "instance=bad\npath=/a/b\nreaders=0\npassword=hunter2\n");
    StillpointProcess diag = awaitDiagnosis("bad", "FAILED");
    assertShows(diag, "Configured keys: +instance, password, path, readers");
    assertShows(diag, "Reason: +.*Invalid configuration: readers=0.*");
    assertFalse(diag.transcript().contains("hunter2"), diag::transcript);

    remove(file, "bad");
  }

  @Test
  void startFailsWhileAnInstanceOfTheRunningBundleIsNotServing() throws Exception {
    Path file = folder.resolve("d/etc/io.stillpoint.sqlite-broken.cfg");
    Files.writeString(file, "instance=broken\npath=/a/b\nreaders=0\n");
    awaitDiagnosis("broken", "FAILED");
    StillpointProcess start = shell(1, "backend:start sqlite");
    assertTrue(start.transcript().contains("not serving yet: broken."), start::transcript);
    remove(file, "broken");
  }

  /** Removes a broken instance, because another test counts failed health checks. */
  private void remove(Path file, String instance) throws Exception {
    Files.delete(file);
    awaitDiagnosis(instance, "Instance '" + instance + "' is not configured");
  }

  /** Repeats {@code instance:diag} in one session until the output contains the text. */
  private StillpointProcess awaitDiagnosis(String instance, String text) throws Exception {
    StillpointProcess shell = stillpoint.start("shell", "--data", "d");
    long startNanos = System.nanoTime();
    try (OutputStream in = shell.process().getOutputStream()) {
      for (int attempts = 1; !shell.transcript().contains(text); attempts++) {
        assertTrue(
            System.nanoTime() - startNanos < TimeUnit.SECONDS.toNanos(30),
            () -> "waited 30 s for '" + text + "'; " + shell.transcript());
        in.write(
            ("instance:diag " + instance + "\npoller:status --json\n")
                .getBytes(StandardCharsets.UTF_8));
        in.flush();
        shell.awaitLines("{\"state\":", attempts);
      }
    }
    shell.awaitExit();
    return shell;
  }

  @Test
  void logsFailedComponentWithNextStep() throws Exception {
    Path log = folder.resolve("d/log");
    Path file = folder.resolve("d/etc/io.stillpoint.sqlite-unnamed.cfg");
    String line;
    try (WatchService changes = log.getFileSystem().newWatchService()) {
      log.register(changes, StandardWatchEventKinds.ENTRY_MODIFY);
      Files.writeString(file, "instance=no name\npath=/a/b\n");
      line = awaitLog(changes, log.resolve("stillpoint.log"), "failed to start");
    } finally {
      Files.delete(file);
    }
    assertTrue(
        line.contains("instance='no name': use 1 to 64 letters") && line.contains("Next step: "),
        line);
  }

  private static String awaitLog(WatchService changes, Path log, String text) throws Exception {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    while (true) {
      for (String line : Files.readAllLines(log)) {
        if (line.contains(text)) {
          return line;
        }
      }
      WatchKey key = changes.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
      assertNotNull(key, "waited 30 s for the log to say '" + text + "'");
      key.pollEvents();
      key.reset();
    }
  }

  @Test
  void reportsPollerWakeReasons() throws Exception {
    StillpointProcess woken = shell(0, "poller:wake", "poller:status", "poller:status --json");
    assertShows(woken, "poller:wake command +\\d+");
    assertShows(woken, "Server startup +1");
    assertShows(woken, "\\{\"state\":.*\"wakes\":\\{.*\"operator\":\\d+.*");
  }

  @Test
  void completesInstanceAndBackendNames() throws Exception {
    StillpointProcess offered =
        shell(0, "server:complete \"instance:info \"", "server:complete \"backend:stop sql\"");
    assertTrue(offered.out().contains("local"), offered::transcript);
    assertTrue(offered.out().contains("sqlite"), offered::transcript);
  }
}
