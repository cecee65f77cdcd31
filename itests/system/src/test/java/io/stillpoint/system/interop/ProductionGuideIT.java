package io.stillpoint.system.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.fixtures.postgres.Ports;
import io.stillpoint.fixtures.postgres.TestServer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the {@code sh} blocks of the production guide on the archive, with the AWS CLI. */
@Tag("interop")
@Tag("DDB-10")
class ProductionGuideIT {
  private static final Path ROOT = Path.of(System.getProperty("stillpoint.root"));

  @Test
  void installsTwoServersWithTlsAndRecoversFromTheirBackups(@TempDir Path folder) throws Exception {
    try (DirectoryStream<Path> archives =
        Files.newDirectoryStream(ROOT.resolve("runtime/launcher/target"), "*.tar.gz")) {
      for (Path archive : archives) {
        Files.copy(archive, folder.resolve(archive.getFileName()));
      }
    }
    String port = Integer.toString(Ports.free());
    String database = TestServer.createDatabase();
    String emptyDatabase = TestServer.createDatabase();
    String script =
        Pattern.compile("(?s)```sh\n(.*?)```")
            .matcher(Files.readString(ROOT.resolve("docs/operating/production.md")))
            .results()
            .map(block -> block.group(1))
            .collect(Collectors.joining())
            .replace(":8000", ":" + port)
            .replaceAll("\\b8001", Integer.toString(Ports.free()))
            .replace("app@db/tables", address(database))
            .replace("app@db/rebuilt", address(emptyDatabase))
            .replace("0.0.0.0", "127.0.0.1");
    Path output = folder.resolve("output");
    ProcessBuilder builder =
        new ProcessBuilder("bash", "-ec", "trap 'jobs -p | xargs -r kill || true' EXIT\n" + script)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    builder.environment().put("STILLPOINT_PORT", port);
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("DB_PASSWORD", "unused");
    Process shell = builder.start();
    try {
      boolean succeeded = shell.waitFor(6, TimeUnit.MINUTES) && shell.exitValue() == 0;
      String text = Files.readString(output);
      assertTrue(succeeded, text);
      // Each server, the restored table and the rebuilt deployment return the item.
      assertEquals(4, text.lines().filter(line -> line.contains("Nina Simone")).count(), text);
    } finally {
      shell.descendants().forEach(ProcessHandle::destroyForcibly);
      shell.destroyForcibly();
      TestServer.dropDatabase(database);
      TestServer.dropDatabase(emptyDatabase);
    }
  }

  private static String address(String database) {
    return "postgres@127.0.0.1:" + TestServer.port() + "/" + database;
  }
}
