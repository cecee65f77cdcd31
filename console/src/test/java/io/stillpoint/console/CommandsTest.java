package io.stillpoint.console;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.console.command.ShellCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests the argument parsing, help and error handling that all commands share. */
@Tag("OPS-1")
class CommandsTest {
  private final TestShell shell = new TestShell();

  @Test
  void reportsMissingEngine() {
    assertTrue(
        shell.assertFails("backend:list").getMessage().startsWith("The engine is not running"));
  }

  @Test
  void printsSynopsisForInvalidArguments() {
    for (String arguments : List.of("--yaml", "Music", "--json --json=1", "-j")) {
      String message = shell.assertUsageError("table:list " + arguments).getMessage();
      assertTrue(message.endsWith("\nUsage: table:list [--help] [--json]"), message);
    }
    assertTrue(shell.run("table:list --help").startsWith("Lists the tables"));
  }

  @Test
  void rejectsValueOnFlag() {
    for (String flag : List.of("--dry-run=", "--dry-run=false")) {
      String message = shell.assertUsageError("backend:swap Music --to=pg " + flag).getMessage();
      assertTrue(message.startsWith("Option '--dry-run' does not take a value"), message);
    }
  }

  @Test
  void doesNotReadArgumentsFromFiles(@TempDir Path folder) throws IOException {
    shell.assertUsageError(
        "table:list @" + Files.writeString(folder.resolve("arguments"), "--help"));
  }

  @Test
  void listsCommandsWithoutOptionalOptions() {
    shell.assertPrints("help", "\ntable:describe TABLE Shows");
    shell.assertPrints("help", "\nbackend:swap --to=INSTANCE [TABLE] Moves a table");
    assertFalse(shell.run("help").contains("server:complete"));
    shell.assertFails("help no:such");
  }

  @Test
  void everyCommandHasValidExamples() {
    for (Class<? extends ShellCommand> type : GogoCommands.COMMANDS) {
      String name = new CommandLine(type).getCommandName();
      shell.assertPrints("help " + name, "Examples:\n " + name);
      for (String example : new CommandLine(type).getCommandSpec().usageMessage().footer()) {
        String[] words = example.strip().split(" ", -1);
        new CommandLine(type).parseArgs(Arrays.copyOfRange(words, 1, words.length));
      }
    }
  }
}
