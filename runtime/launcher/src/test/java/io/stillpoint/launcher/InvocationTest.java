package io.stillpoint.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.launcher.Invocation.Verb;
import io.stillpoint.launcher.error.ExitStatus;
import io.stillpoint.launcher.error.LaunchException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the command line syntax (OPS-2). */
@Tag("OPS-2")
class InvocationTest {
  @Test
  void startsOnDefaultFolderWithoutArguments() throws Exception {
    Invocation invocation = Invocation.parse();

    assertEquals(Verb.START, invocation.verb());
    assertEquals(Path.of("stillpoint-data"), invocation.dataFolder());
    assertEquals(Optional.empty(), invocation.data());
    assertEquals(OptionalInt.empty(), invocation.port());
  }

  @Test
  void acceptsOptionsInAnyPosition() throws Exception {
    Invocation invocation = Invocation.parse("--data=d", "start", "--port", "0", "--host", "::1");

    assertEquals(Verb.START, invocation.verb());
    assertEquals(Path.of("d"), invocation.dataFolder());
    assertEquals(OptionalInt.of(0), invocation.port());
    assertEquals(Optional.of("::1"), invocation.host());
    assertEquals(Verb.STOP, Invocation.parse("--data", "d", "stop").verb());
    assertEquals(Verb.SHELL, Invocation.parse("shell", "--data", "d").verb());
  }

  @Test
  void passesArgumentsToShellCommand() throws Exception {
    assertCommand("table:list", "table:list");
    assertCommand("table:list", "exec", "table:list");
    assertCommand("help", "exec", "help");
    assertCommand("help swap", "help", "swap", "--data", "d");
    assertCommand("help swap", "help swap");
    assertCommand("help table:list", "help", "table:list");
    assertCommand("table:list --json", "table:list --json");
    assertCommand("table:list --json", "table:list", "--json");
    assertCommand("table:describe 'two words'", "table:describe", "two words");
    assertCommand("a:b '$x\"\\'", "a:b", "$x\"\\");
    assertCommand("a:b --port 1 --help", "exec", "a:b", "--port", "1", "--help");
    assertCommand("a:b c", "a:b", "--data", "d", "c");
  }

  private static void assertCommand(String command, String... args) throws LaunchException {
    Invocation invocation = Invocation.parse(args);
    assertEquals(Verb.EXEC, invocation.verb());
    assertEquals(command, invocation.command());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '=',
      value = {
        "--sead = Unknown option: '--sead'. Did you mean --seed?",
        "--prot = Unknown option: '--prot'. Did you mean --port?",
        "--quickly = Unknown option: '--quickly'.",
        "begin = Unknown command 'begin'.",
        "start stop = Unexpected argument 'stop'.",
        "exec = exec needs a command, for example: exec 'table:list'.",
        "--data = --data needs a value.",
        "--port = Missing required parameter for option '--port' (N).",
        "--port x = Invalid value for option '--port': 'x' is not an int.",
        "--port 65536 = --port takes a number from 0 (any free port) to 65535, not '65536'.",
        "--port -1 = --port takes a number from 0 (any free port) to 65535, not '-1'.",
        "stop --in-memory = --in-memory, --port and --host apply only to start.",
        "shell --port 1 = --in-memory, --port and --host apply only to start.",
        "--in-memory --data d = --in-memory and --data cannot be combined.",
      })
  void rejectsInvalidArguments(String args, String message) {
    LaunchException error =
        assertThrows(LaunchException.class, () -> Invocation.parse(args.split(" ", -1)));

    assertEquals(message + " See --help for usage.", error.getMessage());
    assertEquals(ExitStatus.USAGE, error.status());
  }

  @Test
  void prefersHelpAndVersion() throws Exception {
    assertEquals(Verb.HELP, Invocation.parse("start", "--help", "--nonsense").verb());
    assertEquals(Verb.HELP, Invocation.parse("help", "--data", "d").verb());
    assertEquals(Verb.HELP, Invocation.parse("help", "start").verb());
    assertEquals(
        "help", Invocation.parse("exec", "help").command(), "exec help runs on the server");
    assertEquals(Verb.HELP, Invocation.parse("exec", "-h").verb());
    assertEquals(Verb.VERSION, Invocation.parse("--version").verb());
  }

  @Test
  void keepsPrebuiltHelpInSync() throws Exception {
    assertEquals(
        LauncherOptions.helpText(LauncherOptions.DEFAULT_PROGRAM),
        Files.readString(Path.of("src/main/help/usage.txt")),
        "regenerate usage.txt from the output of bin/stillpoint --help");
  }
}
