package io.stillpoint.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.launcher.testing.Installation;
import io.stillpoint.launcher.testing.Requests;
import io.stillpoint.launcher.testing.StillpointProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Replays the recorded session in shell-session.txt, from which docs/operating/shell.md quotes. Run
 * itests/bench/shell-session to record it again.
 */
@Tag("OPS-1")
class ShellSessionIT {
  private static final String PROMPT = "    stillpoint> ";
  private static final String BACKGROUND_PROMPT = "    $ bin/stillpoint ";

  /** The recording's placeholder for the session's temporary folder. */
  private static final String FOLDER = "/srv/stillpoint";

  private static final int ITEMS = 30;

  @TempDir Path folder;

  private Installation stillpoint;
  private String realFolder;
  private List<String> recording;

  @BeforeEach
  void readRecording() throws IOException {
    stillpoint = Installation.built(folder);
    realFolder = folder.toRealPath().toString();
    recording = Files.readAllLines(Path.of("src/test/resources/shell-session.txt"));
  }

  @AfterEach
  void stopServer() {
    stillpoint.close();
  }

  /**
   * A command in the recording and its recorded output.
   *
   * @param background whether the command keeps running in another terminal
   */
  private record Step(String line, boolean background, List<String> output) {}

  private List<Step> steps() {
    List<Step> steps = new ArrayList<>();
    // Skip Tab completion examples: those lines were never executed.
    boolean inCompletion = false;
    for (String line : recording) {
      if (line.endsWith("[Tab]") || !line.startsWith("    ")) {
        inCompletion = line.endsWith("[Tab]");
      } else if (!inCompletion && line.startsWith(PROMPT)) {
        steps.add(new Step(line.substring(PROMPT.length()), false, new ArrayList<>()));
      } else if (!inCompletion && line.startsWith(BACKGROUND_PROMPT)) {
        steps.add(new Step(line.substring(BACKGROUND_PROMPT.length()), true, new ArrayList<>()));
      } else if (!inCompletion) {
        steps.get(steps.size() - 1).output().add(line.substring(4));
      }
    }
    return steps;
  }

  @Test
  void recordingListsEveryCommand() throws Exception {
    Set<String> listed =
        steps().stream()
            .flatMap(step ->
                step.line().equals("help") ? step.output().stream() : Stream.of(step.line()))
            .map(line -> line.split("[ .]", 2)[0])
            .collect(Collectors.toCollection(TreeSet::new));
    Set<String> missing = registeredCommands();
    assertTrue(missing.size() > 15, () -> "the console's commands: " + missing);
    missing.removeAll(listed);
    assertEquals(Set.of(), missing, "missing from the recording; run itests/bench/shell-session");
  }

  @Test
  void guideQuotesRecording() throws IOException {
    List<String> recorded = recording.stream().map(this::normalize).toList();
    Path guide = stillpoint.script().resolve("../../docs/operating/shell.md").normalize();
    assertEquals(
        List.of(),
        Files.readAllLines(guide).stream()
            .filter(line -> line.startsWith("    ") && !recorded.contains(normalize(line)))
            .toList(),
        "lines of the guide that are not in shell-session.txt");
  }

  /** The recording leaves out some commands, such as those that print a secret. */
  @Test
  void commandsWithoutExamplePrintTheirReference() throws Exception {
    Set<String> withoutExample = registeredCommands();
    steps().forEach(step -> withoutExample.remove(step.line().split(" ", 2)[0]));
    for (String command : withoutExample) {
      StillpointProcess help = stillpoint.start("exec", command + " --help", "--data", "d");
      assertEquals(0, help.awaitExit(), help::transcript);
      assertTrue(help.out().containsAll(referenceOf(command)), help::transcript);
    }
  }

  /** Returns the lines of a command's help in docs/operating/commands.md. */
  private List<String> referenceOf(String command) throws IOException {
    List<String> lines =
        Files.readAllLines(
                stillpoint.script().resolve("../../docs/operating/commands.md").normalize())
            .stream()
            .dropWhile(line -> !line.equals("## " + command))
            .dropWhile(line -> !line.equals("```text"))
            .skip(1)
            .takeWhile(line -> !line.equals("```"))
            .toList();
    assertFalse(lines.isEmpty(), command + " is missing from the reference");
    return lines;
  }

  @Test
  void printsHealthAsJson() throws Exception {
    stillpoint.serve("--data", "d", "--port", "0");
    StillpointProcess health = stillpoint.start("exec", "health:check --json", "--data", "d");
    health.awaitExit();
    String firstCheck = "[{\"check\":\"access keys\",\"ok\":true,\"status\":\"OK\",";
    assertTrue(String.join("\n", health.out()).startsWith(firstCheck), health::transcript);
  }

  /** Returns the commands that a running server offers for completion. */
  private Set<String> registeredCommands() throws Exception {
    stillpoint.serve("--data", "d", "--port", "0");
    StillpointProcess completion = stillpoint.start("server:complete", "--data", "d");
    assertEquals(0, completion.awaitExit(), completion::transcript);
    return new TreeSet<>(completion.out());
  }

  private void serveMusic() throws Exception {
    String endpoint = Requests.endpoint(stillpoint.serve("--data", "d", "--port", "0"));
    Requests.request(
        endpoint,
        "CreateTable",
        """
        {"TableName":"Music","BillingMode":"PAY_PER_REQUEST",
         "KeySchema":[{"AttributeName":"Artist","KeyType":"HASH"}],
         "AttributeDefinitions":[{"AttributeName":"Artist","AttributeType":"S"}]}\
        """);
    stillpoint.awaitShown("d", "table:describe Music", "ACTIVE");
    for (int i = 0; i < ITEMS; i++) {
      Requests.request(
          endpoint,
          "PutItem",
          "{\"TableName\":\"Music\",\"Item\":{\"Artist\":{\"S\":\"a" + i + "\"}}}");
    }
  }

  @Test
  void outputMatchesRecording() throws Exception {
    serveMusic();
    for (Step step : steps()) {
      String line = step.line().replace(FOLDER, realFolder);
      if (step.background()) {
        stillpoint.start(
            Stream.concat(Stream.of(line.split(" ", -1)), data()).toArray(String[]::new));
        stillpoint.awaitShown("d", "snapshot:list", line.split(" ", -1)[2]);
        continue;
      }
      if (line.startsWith("swap:start")) {
        addArchive();
      }
      StillpointProcess typed =
          stillpoint.start(Stream.concat(Stream.of("exec", line), data()).toArray(String[]::new));
      typed.awaitExit();
      List<String> actual =
          Stream.concat(typed.err().stream(), typed.out().stream()).map(this::normalize).toList();
      List<String> expected = step.output().stream().map(this::normalize).toList();
      boolean compareAllLines = line.startsWith("help");
      for (String each : compareAllLines ? expected : expected.subList(0, 1)) {
        assertTrue(
            actual.contains(each),
            () ->
                step.line()
                    + " no longer prints '"
                    + each
                    + "'; run itests/bench/shell-session. "
                    + typed.transcript());
      }
    }
  }

  private static Stream<String> data() {
    return Stream.of("--data", "d");
  }

  /** Masks what varies between runs, such as numbers, units, the folder and column widths. */
  private String normalize(String line) {
    return line.replace(realFolder, FOLDER)
        .replaceAll("\\d{14}-\\p{XDigit}{8}|[-\\p{XDigit}]{36}", "ID")
        .replaceAll("\\d[\\d.,]*", "0")
        .replaceAll("\\s+", " ")
        .replace("0 ms", "0 s")
        .replaceAll("0 (Ki|Mi)B", "0 B")
        // The swap's progress columns and the poller's state depend on timing.
        .replaceAll("^(TABLE SERVED BY STATE|State:).*", "$1")
        .strip();
  }

  /** Configures the instance that the recording uses as the swap target. */
  private void addArchive() throws Exception {
    Files.writeString(
        folder.resolve("d/etc/io.stillpoint.sqlite-archive.cfg"),
        "instance=archive\npath=${stillpoint.data}/data/archive.db\n");
    stillpoint.awaitShown("d", "instance:info archive", "SERVING");
  }

  /** Progress goes to standard error so that scripts can separate it from the result. */
  @Test
  @Tag("OPS-3")
  void exportPrintsProgress() throws Exception {
    serveMusic();
    Path file = Path.of(realFolder, "music.jsonl");
    StillpointProcess export =
        stillpoint.start(
            "snapshot:export", "Music", file.toString(), "--rate", "10", "--data", "d");
    assertEquals(0, export.awaitExit(), export::transcript);
    String progress =
        "Exporting: (\\d+% of )?\\d+ items?(, \\d+ items?/s)?(, about \\d+ m?s left)?\\."
            + "( [\\d.]+ (Ki)?B so far\\.)?";
    assertTrue(export.err().size() >= 3, export::transcript);
    assertTrue(export.err().get(0).startsWith("The export continues if the shell closes"));
    List<String> shown = export.err().subList(1, export.err().size());
    shown.forEach(line -> assertTrue(line.matches(progress), export::transcript));
    assertTrue(shown.stream().distinct().count() > 1, export::transcript);
    assertTrue(
        export.out().get(0).matches("Exported: +" + ITEMS + " items .*"), export::transcript);
    assertEquals(ITEMS, Files.readAllLines(file).size());
  }

  @Test
  @Tag("OPS-3")
  void exportContinuesAfterShellIsKilled() throws Exception {
    serveMusic();
    Path file = Path.of(realFolder, "left.jsonl");
    StillpointProcess export =
        stillpoint.start(
            "snapshot:export", "Music", file.toString(), "--rate", "10", "--data", "d");
    stillpoint.awaitShown("d", "snapshot:list", "left.jsonl");
    export.kill();
    stillpoint.awaitShown("d", "snapshot:list", "No open snapshots.");
    assertEquals(ITEMS, Files.readAllLines(file).size());
  }
}
