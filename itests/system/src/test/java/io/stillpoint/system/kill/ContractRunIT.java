package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.system.PostgresServers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code contract:run} against the PostgreSQL server of a running instance. */
@Tag("COORD-10")
@Tag("slow")
class ContractRunIT {
  private final String database = TestServer.createDatabase();

  @AfterEach
  void dropDatabase() {
    TestServer.dropDatabase(database);
  }

  private static String execExpecting(int status, Path data, String line) throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder(
            Path.of(System.getProperty("stillpoint.root"), "bin", "stillpoint").toString(),
            "exec",
            line,
            "--data",
            data.toString());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    Process process = builder.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(status, process.waitFor(), output);
    return output;
  }

  @Test
  void runsOnScratchDatabasesWhileServerIsUp(@TempDir Path folder) throws Exception {
    Path data = folder.resolve("d");
    Path etc = Files.createDirectories(data.resolve("etc"));
    for (Map.Entry<String, List<String>> file : PostgresServers.homeConfig(database).entrySet()) {
      Files.write(etc.resolve(file.getKey()), file.getValue());
    }
    Path result = folder.resolve("contract");
    try (ServerProcess server = ServerProcess.start(data)) {
      String output =
          execExpecting(
              0, data, "contract:run " + result + " pg --rows 'COORD-2/(normal|server-kill/)'");
      assertTrue(output.contains("PASS COORD-2/normal/PostgreSQL"), output);
      assertTrue(output.contains("2 of 3 scenarios passed, 1 skipped"), output);
      assertEquals(4, Files.readAllLines(result.resolve("matrix.tsv")).size());
      // A control compiles a mutant of the backend, with only the shipped jars at hand.
      output =
          execExpecting(
              0, data, "contract:run " + result + "-control --rows COORD-1/blind-control");
      assertTrue(output.contains("PASS COORD-1/blind-control/SQLite"), output);
      output = execExpecting(1, data, "contract:run " + result);
      assertTrue(output.contains("already exists. Specify a new folder."), output);
      output = execExpecting(1, data, "contract:run " + result + "2 local");
      assertTrue(output.contains("There is no PostgreSQL instance 'local'"), output);
      assertTrue(ProcessHandle.of(server.pid()).isPresent(), "the server is still running");
    }
  }
}
