package io.stillpoint.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stillpoint.launcher.testing.Installation;
import io.stillpoint.launcher.testing.StillpointProcess;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the shell client against a running server. */
@Tag("OPS-2")
class ShellIT {
  @TempDir static Path folder;

  private static Installation stillpoint;

  @BeforeAll
  static void serve() throws Exception {
    stillpoint = Installation.in(folder);
    stillpoint.serve("--data", "d");
  }

  @AfterAll
  static void end() {
    stillpoint.close();
  }

  private StillpointProcess runExpecting(int status, String... args) throws Exception {
    StillpointProcess process = stillpoint.start(args);
    assertEquals(status, process.awaitExit(), process::transcript);
    return process;
  }

  @Test
  void returnsExitStatusOfCommand() throws Exception {
    StillpointProcess help = runExpecting(0, "exec", "help", "--data", "d");
    assertTrue(
        help.out().stream().anyMatch(line -> line.startsWith("table:list")), help::transcript);

    StillpointProcess noEngine = runExpecting(1, "table:list", "--data", "d");
    assertTrue(noEngine.err().get(0).startsWith("The engine is not running"), noEngine::transcript);
    assertEquals(List.of(), noEngine.out());

    StillpointProcess wrong = runExpecting(2, "exec", "table:describe", "--data", "d");
    assertEquals(
        "Usage: table:describe [--help] [--json] [--account=ACCOUNT] TABLE", wrong.err().get(1));

    StillpointProcess unknown = runExpecting(127, "no:such", "--data", "d");
    assertEquals("Unknown command: no:such", unknown.err().get(0));
  }

  @Test
  void passesTrailingOptionsToCommand() throws Exception {
    for (String[] args :
        new String[][] {
          {"table:describe --help", "--data", "d"},
          {"--data", "d", "table:describe", "--help"},
          {"exec", "table:describe", "--help", "--data=d"}
        }) {
      StillpointProcess help = runExpecting(0, args);
      assertTrue(help.out().get(0).startsWith("Shows a table's"), help::transcript);
    }
    StillpointProcess unknown = runExpecting(2, "backend:list", "--yaml", "--data", "d");
    assertEquals("Unknown option: '--yaml'", unknown.err().get(0));
  }

  @Test
  void preservesQuotedArguments() throws Exception {
    // In the POSIX locale, Java can pass only ASCII arguments to a process.
    boolean utf8 = "UTF-8".equals(System.getProperty("native.encoding"));
    String argument = "two words; $HOME \"x\" " + (utf8 ? "ü" : "u");
    // The error echoes the surplus argument, which shows what the server received.
    StillpointProcess spaces = runExpecting(2, "table:list", argument, "--data", "d");

    assertEquals("Unmatched argument at index 0: '" + argument + "'", spaces.err().get(0));
  }

  @Test
  void exitsWithStatus3WithoutServer() throws Exception {
    for (String verb : List.of("stop", "shell", "table:list")) {
      StillpointProcess none = runExpecting(3, verb, "--data", "nowhere");
      Path requested = folder.toRealPath().resolve("nowhere");
      assertEquals(
          List.of(
              "stillpoint: no server runs on "
                  + requested
                  + "; use --data to select another folder"),
          none.err());
    }
    assertFalse(Files.exists(folder.resolve("nowhere")), "the client created the folder");
  }

  @Test
  void relocatesSocketWhenPathIsTooLong() throws Exception {
    String data = "a".repeat(60) + "/" + "b".repeat(60);
    stillpoint.serve("--data", data);

    Path run = folder.resolve(data).resolve("run");
    Path socket = Path.of(Files.readString(run.resolve("shell.path")));
    assertEquals(
        "rwx------",
        PosixFilePermissions.toString(Files.getPosixFilePermissions(socket.getParent())));
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(socket)));
    runExpecting(0, "exec", "help", "--data", data);

    runExpecting(0, "stop", "--data", data);
    assertFalse(Files.exists(socket.getParent()), socket.toString());
  }

  @Test
  void connectsThroughLongSymlink() throws Exception {
    Path link = folder.resolve("l".repeat(120));
    Files.createSymbolicLink(link, folder.resolve("d"));

    runExpecting(0, "exec", "help", "--data", link.toString());
  }

  @Test
  void runsScriptThroughSymlink() throws Exception {
    Path link = folder.resolve("sp");
    Files.createSymbolicLink(link, Path.of("sp2"));
    Files.createSymbolicLink(folder.resolve("sp2"), stillpoint.script());

    StillpointProcess help =
        stillpoint.run(List.of(link.toString(), "exec", "help", "--data", "d"));

    assertEquals(0, help.awaitExit(), help::transcript);
  }

  @Test
  void keepsVariablesWithinSession() throws Exception {
    StillpointProcess shell = stillpoint.start("shell", "--data", "d");
    try (OutputStream in = shell.process().getOutputStream()) {
      in.write("who = nobody\n\ntable:describe $who $who\n".getBytes(StandardCharsets.UTF_8));
    }

    assertEquals(2, shell.awaitExit(), shell::transcript);
    assertEquals("Unmatched argument at index 1: 'nobody'", shell.err().get(0));
  }

  @Test
  void rejectsOtherUserRegardlessOfFileModes() throws Exception {
    assumeTrue("root".equals(System.getProperty("user.name")), "only root can be another user");
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    for (String open : List.of("d", "d/run", "d/run/shell.sock")) {
      Files.setPosixFilePermissions(
          folder.resolve(open), PosixFilePermissions.fromString("rwxrwxrwx"));
    }

    try {
      StillpointProcess other = stillpoint.startAsNobody("exec", "help", "--data", "d");

      assertEquals(1, other.awaitExit(), other::transcript);
      assertEquals(
          List.of("Permission denied: only the server's user and root can use the shell."),
          other.err());
    } finally {
      Files.setPosixFilePermissions(
          folder.resolve("d"), PosixFilePermissions.fromString("rwx------"));
    }
  }
}
