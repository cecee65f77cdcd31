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

/** What an operator asks and does in the built server: backends, control plane, health. */
@Tag("OPS-1")
@Tag("OPS-4")
@Tag("OPS-7")
class OperatorIT {
  @TempDir static Path folder;

  private static Installation stillpoint;

  @BeforeAll
  static void serve() throws Exception {
    stillpoint = Installation.built(folder);
    stillpoint.serve("--data", "d", "--port", "0");
  }

  @AfterAll
  static void end() {
    stillpoint.close();
  }

  /** Runs lines in one session, whose status is the last one's. */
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
  void a_stopped_backend_is_diagnosed_and_started() throws Exception {
    StillpointProcess refused = shell(1, "backend:stop sqlite");
    assertTrue(
        refused.err().get(0).startsWith("The home instance is among them"), refused::transcript);
    assertShows(shell(0, "backend:list"), "local +sqlite +SERVING.*");
    StillpointProcess mistaken = shell(1, "backend:stop local --yes");
    assertTrue(
        mistaken.err().get(0).endsWith("'local' is an instance of sqlite."), mistaken::transcript);

    StillpointProcess stopped =
        shell(1, "backend:stop sqlite --yes", "backend:list", "backend:diag local", "health:check");
    assertShows(stopped, "local +sqlite +ABSENT.*backend:start sqlite starts it\\.");
    assertShows(stopped, "Stopped io\\.stillpoint\\.sqlite .* Instances: local\\..*");
    assertShows(stopped, "bundle +io\\.stillpoint\\.sqlite .*, STOPPED");
    assertShows(stopped, "next step +backend:start sqlite");
    assertShows(stopped, "home instance +WRONG .*");
    assertShows(stopped, "instance local +WRONG .*");
    assertShows(stopped, "tables +WRONG .*");
    assertEquals("4 checks failed.", stopped.err().get(0));

    StillpointProcess started =
        shell(
            0,
            "backend:start sqlite",
            "backend:start sqlite --json",
            "backend:info local",
            "health:check");
    assertShows(started, "Started .* Serving: local\\.");
    assertShows(started, ".*\"backend\":\"sqlite\",\"serving\":\\[\"local\"\\].*");
    assertShows(started, "calls in flight +\\d+ of 64");
    assertShows(started, "home instance local +OK .*");
    List<String> log = Files.readAllLines(folder.resolve("d/log/stillpoint.log"));
    for (String audited :
        List.of(
            "backend:stop sqlite | refused: The home",
            "backend:stop sqlite --yes | done",
            "backend:start sqlite | done")) {
      assertTrue(
          log.stream().anyMatch(line -> line.contains("stillpoint.audit: " + audited)), audited);
    }
  }

  @Test
  void a_configuration_that_no_backend_reads_is_a_row() throws Exception {
    Path file = folder.resolve("d/etc/com.example.shelves-far.cfg");
    Files.writeString(file, "instance=far\n");
    StillpointProcess diag = awaitDiagnosis("far", "No installed backend reads");
    assertTrue(
        diag.transcript().contains("begin with io.stillpoint.postgres- or io.stillpoint.sqlite-."),
        diag::transcript);
    assertShows(
        shell(0, "backend:list"),
        "far +ABSENT +No installed backend reads .*com\\.example\\.shelves-far\\.cfg; .*");
    Files.delete(file);
    awaitDiagnosis("far", "No configuration names an instance 'far'");
  }

  @Test
  void a_configuration_is_diagnosed_without_its_values() throws Exception {
    Path file = folder.resolve("d/etc/io.stillpoint.sqlite-bad.cfg");
    Files.writeString(file, "instance=bad\npath=/a/b\nreaders=0\npassword=hunter2\n");
    StillpointProcess diag = awaitDiagnosis("bad", "FAILED");
    assertShows(diag, "keys set +instance, password, path, readers");
    assertShows(diag, "reason +.*Invalid configuration: readers=0.*");
    assertFalse(diag.transcript().contains("hunter2"), diag::transcript);

    // Other tests count what is wrong.
    Files.delete(file);
    awaitDiagnosis("bad", "No configuration names an instance 'bad'");
  }

  /** Asks in one session, again and again, until an answer has the part. */
  private StillpointProcess awaitDiagnosis(String instance, String part) throws Exception {
    StillpointProcess shell = stillpoint.start("shell", "--data", "d");
    long began = System.nanoTime();
    try (OutputStream in = shell.process().getOutputStream()) {
      for (int asked = 1; !shell.transcript().contains(part); asked++) {
        assertTrue(
            System.nanoTime() - began < TimeUnit.SECONDS.toNanos(30),
            () -> "waited 30 s for '" + part + "'; " + shell.transcript());
        in.write(
            ("backend:diag " + instance + "\npoller:status --json\n")
                .getBytes(StandardCharsets.UTF_8));
        in.flush();
        shell.awaitLines("{\"state\":", asked);
      }
    }
    shell.awaitExit();
    return shell;
  }

  @Test
  void a_component_that_does_not_start_is_named_with_its_next_step() throws Exception {
    Path log = folder.resolve("d/log");
    Path file = folder.resolve("d/etc/io.stillpoint.sqlite-unnamed.cfg");
    String line;
    try (WatchService changes = log.getFileSystem().newWatchService()) {
      log.register(changes, StandardWatchEventKinds.ENTRY_MODIFY);
      Files.writeString(file, "instance=no name\npath=/a/b\n");
      line = awaitLog(changes, log.resolve("stillpoint.log"), "does not start");
    } finally {
      Files.delete(file);
    }
    assertTrue(
        line.contains("instance='no name': use 1 to 64 letters") && line.contains("Next step: "),
        line);
  }

  private static String awaitLog(WatchService changes, Path log, String part) throws Exception {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    while (true) {
      for (String line : Files.readAllLines(log)) {
        if (line.contains(part)) {
          return line;
        }
      }
      WatchKey key = changes.poll(end - System.nanoTime(), TimeUnit.NANOSECONDS);
      assertNotNull(key, "waited 30 s for the log to say '" + part + "'");
      key.pollEvents();
      key.reset();
    }
  }

  @Test
  void the_control_plane_says_what_woke_it() throws Exception {
    StillpointProcess woken = shell(0, "poller:wake", "poller:status", "poller:status --json");
    assertShows(woken, "woken by +.*operator \\d+.*start 1.*");
    assertShows(woken, "\\{\"state\":.*\"wakes\":\\{.*\"operator\":\\d+.*");
  }

  @Test
  void completion_knows_what_there_is() throws Exception {
    StillpointProcess offered =
        shell(0, "server:complete \"backend:info \"", "server:complete \"backend:stop sql\"");
    assertTrue(offered.out().contains("local"), offered::transcript);
    assertTrue(offered.out().contains("sqlite"), offered::transcript);
  }
}
