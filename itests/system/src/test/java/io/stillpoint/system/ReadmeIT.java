package io.stillpoint.system;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.system.kill.ServerProcess;
import io.stillpoint.system.kill.Workloads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts the README's server, runs its SDK call, and its {@code $} commands in one shell, and
 * checks the output that it shows. Only the port is changed.
 */
@Tag("OPS-1")
class ReadmeIT {
  private static final String INDENT = "    ";
  private static final String PROMPT = INDENT + "$ ";
  private static final String BUILD = "runtime/launcher/target";

  @TempDir private Path folder;
  private final List<Process> processes = new ArrayList<>();
  private String port;

  /** The commands, and the lines that they must print in this order. "…" stands for any text. */
  private record Transcript(List<String> commands, List<String> output) {
    static Transcript of(List<String> readme) {
      Transcript transcript = new Transcript(new ArrayList<>(), new ArrayList<>());
      boolean inside = false;
      for (String line : readme) {
        inside = line.startsWith(inside ? INDENT : PROMPT);
        if (line.startsWith(PROMPT)) {
          transcript.commands.add(line.substring(PROMPT.length()));
        } else if (inside) {
          transcript.output.add(line);
        }
      }
      return transcript;
    }
  }

  @Test
  @Tag("ci")
  void commandsWorkInCheckout() throws Exception {
    Path checkout = Workspace.copySources(folder.resolve("checkout"));
    // A new clone lacks what an earlier run of these commands leaves.
    Files.deleteIfExists(checkout.resolve("lib"));
    try (Workspace workspace = new Workspace()) {
      workspace.link(SourceTree.ROOT.resolve(BUILD), checkout.resolve(BUILD));
      followReadme(checkout);
    }
  }

  @Test
  @Tag("guide")
  void commandsWorkInArchive() throws Exception {
    Path home = Files.createDirectory(folder.resolve("archive"));
    run(home, "tar --strip-components=1 -xzf '" + SourceTree.ROOT.resolve(BUILD) + "'/*.tar.gz");
    followReadme(home);
  }

  private void followReadme(Path home) throws Exception {
    List<String> readme = Files.readAllLines(home.resolve("README.md"));
    Transcript transcript = Transcript.of(readme);
    assertFalse(transcript.output().isEmpty(), "the README has a transcript");
    startServer(home, readme);
    runSdkCall(readme);
    String output =
        run(home, String.join("\n", transcript.commands()).replace(":8000", ":" + port));
    Iterator<String> printed = output.lines().map(ReadmeIT::withoutPadding).iterator();
    for (String shown : transcript.output()) {
      String regex = Pattern.quote(withoutPadding(shown)).replace("…", "\\E.*\\Q");
      do {
        assertTrue(
            printed.hasNext(), () -> "The README shows '" + shown + "', but got:\n" + output);
      } while (!printed.next().matches(regex));
    }
  }

  /** Runs the block of Java, whose last comment is its output. */
  private void runSdkCall(List<String> readme) throws Exception {
    String block = String.join("\n", readme).replaceFirst("(?s).*?```java(.*?)```.*", "$1");
    Files.writeString(
        folder.resolve("Call.java"),
        """
        import java.net.URI;
        import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
        import software.amazon.awssdk.regions.Region;
        import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
        class Call { public static void main(String[] arguments) { %s } }
        """
            .formatted(block.replace(":8000", ":" + port)));
    Files.writeString(
        folder.resolve("options"), "-cp '" + System.getProperty("java.class.path") + "'");
    String output =
        run(folder, "\"$JAVA_HOME/bin/java\" -XX:TieredStopAtLevel=1 @options Call.java");
    assertTrue(output.contains(block.replaceFirst("(?s).*// ", "").strip()), output);
  }

  private void startServer(Path home, List<String> readme) throws Exception {
    String command =
        readme.stream()
            .filter(line -> line.startsWith(INDENT + "bin/stillpoint"))
            .findFirst()
            .orElseThrow();
    Path log = folder.resolve("server.txt");
    Process server = start(home, "exec " + command, log);
    Workloads.await(
        "the server has started",
        () -> {
          assertTrue(server.isAlive(), Files.readString(log));
          return Files.readString(log).contains("#sign-in=");
        });
  }

  private String run(Path home, String script) throws Exception {
    Path log = folder.resolve("shell.txt");
    Process shell = start(home, script, log);
    boolean succeeded = shell.waitFor(5, TimeUnit.MINUTES) && shell.exitValue() == 0;
    String output = Files.readString(log);
    assertTrue(succeeded, output);
    return output;
  }

  private Process start(Path home, String script, Path log) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder("bash", "-ec", script)
            .directory(home.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("STILLPOINT_PORT", port);
    builder.environment().put("STILLPOINT_CLASS_CACHE", "off");
    builder.environment().put("STILLPOINT_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
    // For the commands too, so that they find no other development server.
    builder.environment().put("JDK_JAVA_OPTIONS", "-Djava.io.tmpdir=" + folder);
    Process process = builder.start();
    processes.add(process);
    return process;
  }

  private static String withoutPadding(String line) {
    return line.strip().replaceAll(" +", " ");
  }

  @BeforeEach
  void choosePort() throws IOException {
    port = Integer.toString(ServerProcess.freePort());
  }

  @AfterEach
  void stopProcesses() throws InterruptedException {
    for (Process process : processes) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly().waitFor();
    }
  }
}
