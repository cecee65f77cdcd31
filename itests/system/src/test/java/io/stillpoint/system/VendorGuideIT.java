package io.stillpoint.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.fixtures.postgres.Ports;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs every command in docs/writing-a-backend/README.md in order and checks the documented output.
 * Maven reuses its downloads, but installs into a temporary repository.
 */
@Tag("VEND-1")
@Tag("guide")
class VendorGuideIT {
  private static final Path ROOT = Path.of(System.getProperty("stillpoint.root"));
  private static final String SHELL = "```sh";
  private static final String SERVER = "```sh server";
  private static final String OUTPUT = "```text";
  private static final String END = "```";

  /** The port in the guide, which the test replaces with a free one. */
  private static final String PORT = "8100";

  private static final int MAX_LINES = 400;

  private static final Pattern COLOR = Pattern.compile("\u001b\\[[0-9;]*m");

  @TempDir private Path folder;

  private final Workspace workspace = new Workspace();

  private Path checkout;
  private Path repository;
  private String port;
  private Process server;

  /**
   * A block of commands.
   *
   * @param startsServer whether the block keeps running in the background
   * @param expected lines that must appear in the output, in this order
   */
  private record Step(boolean startsServer, String commands, List<String> expected) {}

  private static List<Step> steps() throws IOException {
    List<Step> steps = new ArrayList<>();
    Iterator<String> lines =
        Files.readAllLines(ROOT.resolve("docs/writing-a-backend/README.md")).iterator();
    while (lines.hasNext()) {
      String line = lines.next();
      if (line.equals(SHELL) || line.equals(SERVER)) {
        String commands = String.join("\n", block(lines));
        steps.add(new Step(line.equals(SERVER), commands, new ArrayList<>()));
      } else if (line.equals(OUTPUT)) {
        steps.get(steps.size() - 1).expected().addAll(block(lines));
      }
    }
    return steps;
  }

  private static List<String> block(Iterator<String> lines) {
    List<String> block = new ArrayList<>();
    for (String line = lines.next(); !line.equals(END); line = lines.next()) {
      block.add(line);
    }
    return block;
  }

  @Test
  void guideCommandsProduceDocumentedOutput() throws Exception {
    prepare();
    List<Step> steps = steps();
    assertTrue(steps.size() > 5, () -> "the guide's commands: " + steps);
    for (Step step : steps) {
      if (step.startsServer()) {
        server = launch(step);
        awaitServing();
      } else {
        Process process = launch(step);
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), () -> step.commands() + "\n" + output);
        assertOutput(step, output);
      }
    }
    assertTrue(server != null && server.waitFor() == 0, "the guide must stop its server");
    long lines = lines(folder.resolve("shelf/src/main"));
    assertTrue(
        lines > 0 && lines < MAX_LINES, () -> "the generated backend has " + lines + " lines");
  }

  /** Makes a temporary checkout with the built server, next to which the guide can write. */
  private void prepare() throws IOException {
    port = Integer.toString(Ports.free());
    checkout = Workspace.copySources(folder.resolve("stillpoint"));
    for (String built : List.of("runtime/launcher/target", "examples/cities/target")) {
      workspace.link(ROOT.resolve(built), checkout.resolve(built));
    }
    repository = workspace.linkThirdParties(folder.resolve("repository"));
  }

  private Process launch(Step step) throws IOException {
    ProcessBuilder shell =
        new ProcessBuilder("bash", "-euo", "pipefail", "-c", step.commands().replace(PORT, port))
            .directory(checkout.toFile())
            .redirectErrorStream(true);
    String shortLived = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC";
    shell.environment().put("JAVA_HOME", System.getProperty("java.home"));
    shell.environment().put("STILLPOINT_JAVA_OPTS", shortLived);
    shell.environment().put("MAVEN_OPTS", shortLived + " -Dmaven.repo.local=" + repository);
    return shell.start();
  }

  /** Waits for the ready message. A server that fails to start exits instead. */
  private void awaitServing() throws IOException {
    BufferedReader output = server.inputReader(StandardCharsets.UTF_8);
    List<String> lines = new ArrayList<>();
    do {
      lines.add(output.readLine());
      assertFalse(lines.contains(null), () -> "the server did not start: " + lines);
    } while (!lines.get(lines.size() - 1).contains("serves DynamoDB requests"));
  }

  private static void assertOutput(Step step, String output) {
    Iterator<String> lines = output.lines().map(VendorGuideIT::normalize).iterator();
    for (String expected : step.expected()) {
      Pattern wanted =
          Pattern.compile(
              Pattern.quote(normalize(expected)).replace("…", "\\E.*\\Q"), Pattern.DOTALL);
      boolean found = false;
      while (!found && lines.hasNext()) {
        found = wanted.matcher(lines.next()).matches();
      }
      assertTrue(
          found,
          () ->
              "docs/writing-a-backend/README.md shows '"
                  + expected
                  + "' after\n"
                  + step.commands()
                  + "\n"
                  + output);
    }
  }

  /** Strips colors, column padding and Maven's log level prefix. */
  private static String normalize(String line) {
    return COLOR
        .matcher(line)
        .replaceAll("")
        .replaceFirst("^\\[(INFO|WARNING)\\] ", "")
        .replaceAll("\\s+", " ")
        .strip();
  }

  private static long lines(Path sources) throws IOException {
    long lines = 0;
    try (Stream<Path> files = Files.walk(sources)) {
      for (Path file : files.filter(each -> each.toString().endsWith(".java")).toList()) {
        lines += Files.readAllLines(file).size();
      }
    }
    return lines;
  }

  @AfterEach
  void cleanUp() throws IOException {
    if (server != null) {
      server.destroyForcibly();
    }
    workspace.close();
  }
}
