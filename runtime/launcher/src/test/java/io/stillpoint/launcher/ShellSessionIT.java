package io.stillpoint.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.launcher.testing.Installation;
import io.stillpoint.launcher.testing.Requests;
import io.stillpoint.launcher.testing.StillpointProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * docs/operating/shell.md, which itests/bench/shell-session typed into a terminal: no command of the
 * console is missing from it, and each still answers as it says there.
 */
@Tag("OPS-1")
class ShellSessionIT {
  private static final String PROMPT = "    stillpoint> ";
  private static final String ELSEWHERE = "    $ bin/stillpoint ";

  /** What the document calls the folder of the session. */
  private static final String FOLDER = "/srv/stillpoint";

  private static final int ITEMS = 30;

  private static final Pattern SCOPE =
      Pattern.compile("name=\"osgi.command.scope\"[^>]*value=\"([^\"]+)\"");
  private static final Pattern FUNCTIONS =
      Pattern.compile("name=\"osgi.command.function\"[^>]*>([^<]+)<");

  @TempDir Path folder;

  private Installation stillpoint;
  private String place;
  private List<String> document;

  @BeforeEach
  void read() throws IOException {
    stillpoint = Installation.built(folder);
    place = folder.toRealPath().toString();
    document =
        Files.readAllLines(stillpoint.script().resolve("../../docs/operating/shell.md").normalize());
  }

  @AfterEach
  void end() {
    stillpoint.close();
  }

  /**
   * A command of the session.
   *
   * @param line as it was typed
   * @param elsewhere whether it is one that runs on in another terminal
   * @param answer what was shown
   */
  private record Step(String line, boolean elsewhere, List<String> answer) {}

  private List<Step> steps() {
    List<Step> steps = new ArrayList<>();
    // What a line became at a Tab was not entered.
    boolean completes = false;
    for (String line : document) {
      if (line.endsWith("[Tab]") || !line.startsWith("    ")) {
        completes = line.endsWith("[Tab]");
      } else if (!completes && line.startsWith(PROMPT)) {
        steps.add(new Step(line.substring(PROMPT.length()), false, new ArrayList<>()));
      } else if (!completes && line.startsWith(ELSEWHERE)) {
        steps.add(new Step(line.substring(ELSEWHERE.length()), true, new ArrayList<>()));
      } else if (!completes) {
        steps.get(steps.size() - 1).answer().add(line.substring(4));
      }
    }
    return steps;
  }

  @Test
  void every_command_of_the_console_is_in_it() throws Exception {
    Set<String> typed =
        steps().stream()
            .map(step -> step.line().split(" ", 2)[0])
            .collect(Collectors.toCollection(TreeSet::new));
    Set<String> missing = registered();
    assertTrue(missing.size() > 15, () -> "the console's commands: " + missing);
    // The one that is typed without its scope.
    missing.removeIf(
        command -> typed.contains(command) || typed.contains(command.replace("help:help", "help")));
    assertEquals(
        Set.of(),
        missing,
        "commands without a row; add them to itests/bench/shell-session, run it");
    assertTrue(
        document.stream().anyMatch(line -> line.endsWith("[Tab]")), "completion has its rows");
  }

  /** Those that the components of the console's bundle declare to Gogo. */
  private Set<String> registered() throws IOException {
    Set<String> commands = new TreeSet<>();
    Path bundle =
        Path.of(System.getProperty("stillpoint.distribution"))
            .resolve("bundles/4-entrances/stillpoint-console.jar");
    try (JarFile jar = new JarFile(bundle.toFile())) {
      for (JarEntry entry : jar.stream().filter(e -> e.getName().endsWith(".xml")).toList()) {
        String component =
            new String(jar.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8);
        Matcher scope = SCOPE.matcher(component);
        Matcher functions = FUNCTIONS.matcher(component);
        if (scope.find() && functions.find()) {
          for (String function : functions.group(1).strip().split("\\s+", -1)) {
            commands.add(scope.group(1) + ":" + function);
          }
        }
      }
    }
    return commands;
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
    for (int tries = 0; tries < 1000; tries++) {
      if (Requests.request(endpoint, "DescribeTable", "{\"TableName\":\"Music\"}")
          .contains("\"TableStatus\":\"ACTIVE\"")) {
        break;
      }
    }
    for (int i = 0; i < ITEMS; i++) {
      Requests.request(
          endpoint,
          "PutItem",
          "{\"TableName\":\"Music\",\"Item\":{\"Artist\":{\"S\":\"a" + i + "\"}}}");
    }
  }

  @Test
  void each_answer_begins_as_it_did() throws Exception {
    serveMusic();
    for (Step step : steps()) {
      String line = step.line().replace(FOLDER, place);
      if (step.elsewhere()) {
        stillpoint.start(
            Stream.concat(Stream.of(line.split(" ", -1)), data()).toArray(String[]::new));
        stillpoint.awaitShown("d", "snapshot:list", line.split(" ", -1)[2]);
        continue;
      }
      if (line.startsWith("backend:swap")) {
        addArchive();
      }
      StillpointProcess typed =
          stillpoint.start(Stream.concat(Stream.of("exec", line), data()).toArray(String[]::new));
      typed.awaitExit();
      List<String> said =
          Stream.concat(typed.err().stream(), typed.out().stream()).map(this::alike).toList();
      List<String> wanted = step.answer().stream().map(this::alike).toList();
      boolean whole = line.startsWith("help") || line.endsWith("--help");
      for (String each : whole ? wanted : wanted.subList(0, 1)) {
        assertTrue(
            said.contains(each),
            () ->
                step.line()
                    + " no longer answers '"
                    + each
                    + "'; run itests/bench/shell-session. "
                    + typed.transcript());
      }
    }
  }

  private static Stream<String> data() {
    return Stream.of("--data", "d");
  }

  /** Without what is of one day and one machine: figures, the folder, and the width of columns. */
  private String alike(String line) {
    return line.replace(place, FOLDER)
        .replaceAll("\\d[\\d.,]*", "0")
        .replaceAll("\\s+", " ")
        .strip();
  }

  /** The second instance, where the session moves its table. */
  private void addArchive() throws Exception {
    Files.writeString(
        folder.resolve("d/etc/io.stillpoint.sqlite-archive.cfg"),
        "instance=archive\npath=${stillpoint.data}/data/archive.db\n");
    stillpoint.awaitShown("d", "backend:info archive", "SERVING");
  }

  /** Once a second, on standard error, so that the result can be told from it. */
  @Test
  @Tag("OPS-3")
  void an_export_shows_how_far_it_is() throws Exception {
    serveMusic();
    Path file = Path.of(place, "music.jsonl");
    StillpointProcess export =
        stillpoint.start(
            "snapshot:export", "Music", file.toString(), "--rate", "10", "--data", "d");
    assertEquals(0, export.awaitExit(), export::transcript);
    String progress = "\\d+ items, [\\d,]+ bytes, \\d+ items/s, \\d+\\.\\d s(, about \\d+ s left)?";
    assertTrue(export.err().size() >= 3, export::transcript);
    assertTrue(export.err().get(0).startsWith("This goes on when the shell closes"));
    List<String> shown = export.err().subList(1, export.err().size());
    shown.forEach(line -> assertTrue(line.matches(progress), export::transcript));
    int first = Integer.parseInt(shown.get(0).split(" ", 2)[0]);
    assertTrue(first > 0 && first < ITEMS, export::transcript);
    assertTrue(export.out().get(0).startsWith(ITEMS + " items, "), export::transcript);
    assertEquals(ITEMS, Files.readAllLines(file).size());
  }

  @Test
  @Tag("OPS-3")
  void an_export_goes_on_when_its_shell_is_killed() throws Exception {
    serveMusic();
    Path file = Path.of(place, "left.jsonl");
    StillpointProcess export =
        stillpoint.start(
            "snapshot:export", "Music", file.toString(), "--rate", "10", "--data", "d");
    stillpoint.awaitShown("d", "snapshot:list", "left.jsonl");
    export.kill();
    stillpoint.awaitShown("d", "snapshot:list", "No open snapshots.");
    assertEquals(ITEMS, Files.readAllLines(file).size());
  }
}
