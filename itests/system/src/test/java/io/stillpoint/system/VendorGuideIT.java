package io.stillpoint.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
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
 * Does what docs/writing-a-backend/README.md tells a reader who never saw OSGi: types every command of it in its
 * order, and wants to see what it shows. Maven finds here what it has downloaded before, and keeps
 * what the guide installs apart from the user's own repository.
 */
@Tag("VEND-1")
@Tag("guide")
class VendorGuideIT {
  private static final Path ROOT = Path.of(System.getProperty("stillpoint.root"));
  private static final String SHELL = "```sh";
  private static final String SERVER = "```sh server";
  private static final String SHOWN = "```text";
  private static final String END = "```";

  /** The guide's port; another process may have it here. */
  private static final String PORT = "8100";

  private static final int MOST_LINES = 400;
  private static final Pattern COLOUR = Pattern.compile("\u001b\\[[0-9;]*m");

  @TempDir private Path folder;

  /** Into the checkout and to what Maven has downloaded. */
  private final List<Path> links = new ArrayList<>();

  private Path checkout;
  private Path repository;
  private String port;
  private Process server;

  /**
   * A block of commands.
   *
   * @param serves whether it is typed in a terminal of its own, and goes on there
   * @param shown lines that it prints, in this order, among others
   */
  private record Step(boolean serves, String commands, List<String> shown) {}

  private static List<Step> steps() throws IOException {
    List<Step> steps = new ArrayList<>();
    Iterator<String> lines = Files.readAllLines(ROOT.resolve("docs/writing-a-backend/README.md")).iterator();
    while (lines.hasNext()) {
      String line = lines.next();
      if (line.equals(SHELL) || line.equals(SERVER)) {
        String commands = String.join("\n", block(lines));
        steps.add(new Step(line.equals(SERVER), commands, new ArrayList<>()));
      } else if (line.equals(SHOWN)) {
        steps.get(steps.size() - 1).shown().addAll(block(lines));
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
  void everyCommandOfTheGuideDoesWhatItShows() throws Exception {
    prepare();
    List<Step> steps = steps();
    assertTrue(steps.size() > 5, () -> "the guide's commands: " + steps);
    for (Step step : steps) {
      if (step.serves()) {
        server = type(step);
        awaitServing();
      } else {
        Process typed = type(step);
        String said = new String(typed.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, typed.waitFor(), () -> step.commands() + "\n" + said);
        requireShown(step, said);
      }
    }
    assertTrue(server != null && server.waitFor() == 0, "the guide has ended its server");
    long lines = lines(folder.resolve("shelf/src/main"));
    assertTrue(lines > 0 && lines < MOST_LINES, () -> "a whole backend has " + lines + " lines");
  }

  /** The checkout's scripts and examples in a folder where the guide may write beside it. */
  private void prepare() throws IOException {
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = Integer.toString(free.getLocalPort());
    }
    checkout = folder.resolve("stillpoint");
    linkAll(ROOT.resolve("bin"), checkout.resolve("bin"), "");
    link(ROOT.resolve("examples"), checkout.resolve("examples"));
    // Failsafe tells where Maven keeps what it has downloaded.
    Path downloaded =
        Path.of(
            System.getProperty(
                "localRepository", System.getProperty("user.home") + "/.m2/repository"));
    repository = folder.resolve("repository");
    linkAll(downloaded, repository, "io");
    linkAll(downloaded.resolve("io"), repository.resolve("io"), "stillpoint");
  }

  /** Links all of a folder but one thing. */
  private void linkAll(Path from, Path to, String except) throws IOException {
    Files.createDirectories(to);
    try (Stream<Path> files = Files.list(from)) {
      for (Path file : files.filter(each -> !each.endsWith(except)).toList()) {
        link(file, to.resolve(file.getFileName()));
      }
    }
  }

  private void link(Path file, Path to) throws IOException {
    links.add(Files.createSymbolicLink(to, file));
  }

  private Process type(Step step) throws IOException {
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

  /** A server that cannot serve says why, and ends. */
  private void awaitServing() throws IOException {
    BufferedReader said = server.inputReader(StandardCharsets.UTF_8);
    List<String> lines = new ArrayList<>();
    do {
      lines.add(said.readLine());
      assertFalse(lines.contains(null), () -> "the server did not serve: " + lines);
    } while (!lines.get(lines.size() - 1).contains("serves DynamoDB requests"));
  }

  private static void requireShown(Step step, String said) {
    Iterator<String> lines = said.lines().map(VendorGuideIT::plain).iterator();
    for (String shown : step.shown()) {
      Pattern wanted =
          Pattern.compile(Pattern.quote(plain(shown)).replace("…", "\\E.*\\Q"), Pattern.DOTALL);
      boolean found = false;
      while (!found && lines.hasNext()) {
        found = wanted.matcher(lines.next()).matches();
      }
      assertTrue(
          found,
          () -> "docs/writing-a-backend/README.md shows '" + shown + "' after\n" + step.commands() + "\n" + said);
    }
  }

  /** Without colours, the width of columns, and what Maven puts before each line. */
  private static String plain(String line) {
    return COLOUR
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
  void end() throws IOException {
    if (server != null) {
      server.destroyForcibly();
    }
    for (Path link : links) {
      Files.delete(link);
    }
  }
}
