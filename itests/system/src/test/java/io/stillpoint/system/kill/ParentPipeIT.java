package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Closes the standard input of a server, as the end of its parent does. */
@Tag("DEV-4")
class ParentPipeIT {
  @TempDir private Path temporary;
  private Path output;
  private Process server;

  @BeforeEach
  void start(@TempDir Path folder) throws Exception {
    output = folder.resolve("output");
    String script = System.getProperty("stillpoint.root") + "/bin/stillpoint";
    var builder = new ProcessBuilder(script, "--dev", "--port=0", "--admin-port=0");
    Map<String, String> environment = builder.environment();
    environment.put("STILLPOINT_STOP_WITH_STDIN", "true");
    environment.put("STILLPOINT_JAVA_OPTS", "-Djava.io.tmpdir=" + temporary);
    server = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
  }

  @AfterEach
  void kill() {
    server.destroyForcibly().onExit().join();
  }

  @Test
  void stopsWhileStarting() throws Exception {
    assertStopsAndCleansUp();
  }

  @Test
  void stopsWhileServing() throws Exception {
    // The npm package waits for this line.
    Workloads.await("the banner", () -> Files.readString(output).contains("\n  endpoint  http"));
    assertStopsAndCleansUp();
  }

  private void assertStopsAndCleansUp() throws Exception {
    server.getOutputStream().close();
    assertTrue(server.waitFor(2, TimeUnit.MINUTES), "the server has stopped");
    assertEquals(0, server.exitValue(), Files.readString(output));
    try (var files = Files.walk(temporary)) {
      assertEquals(List.of(), files.filter(Files::isRegularFile).toList());
    }
  }
}
