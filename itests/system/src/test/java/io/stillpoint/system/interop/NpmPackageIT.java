package io.stillpoint.system.interop;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.system.kill.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Installs the packed npm package into projects, with no Java on the PATH. */
@Tag("interop")
@Tag("DEV-4")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class NpmPackageIT {
  private static final String INSTALL =
      "npm install --no-save --no-audit --ignore-scripts \"$packed\"/stillpoint-*.tgz";

  private static PackedFiles packed;

  /** A copy of {@code sdk/npm/test}, with the package installed. */
  private static Path project;

  @BeforeAll
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  static void install(@TempDir Path folder) throws Exception {
    Programs.require("npm", "npm");
    packed = new PackedFiles(folder);
    project = Files.createDirectory(folder.resolve("my project"));
    packed.run(project, "cp -R \"$root\"/sdk/npm/test/* .; " + INSTALL);
  }

  @AfterAll
  static void cleanUp() throws Exception {
    packed.removeLinks();
  }

  @Test
  void vitestExamplePasses(@TempDir Path example) throws Exception {
    packed.run(example, "cp \"$root\"/examples/vitest/*.* .; " + INSTALL);
    String output = packed.run(example, "npm test");
    assertContains("2 passed", output);
    assertFalse(output.contains("Loaded 1 item") || output.contains("Rejected"), output);
  }

  @Test
  void startsResetsAndStopsServers() throws Exception {
    System.out.println(packed.run(project, "node lifecycle.mjs"));
  }

  @Test
  @Tag("DEV-3")
  void callsFunctionsAsTriggers() throws Exception {
    System.out.println(packed.run(project, "node triggers.mjs"));
  }

  @Test
  void staysSmall() throws Exception {
    long bytes = Long.parseLong(packed.run(project, "cat \"$packed\"/*.tgz | wc -c").strip());
    // The runtime's size depends on the JDK.
    assertTrue(bytes < 60_000_000, bytes + " bytes");
  }

  @Test
  void installsCommand() throws Exception {
    assertContains(" on Java ", packed.run(project, "node_modules/.bin/stillpoint --version"));
  }

  @Test
  void typesFitTheSdk() throws Exception {
    packed.run(
        project,
        "cp types.mts types.cts; npx tsc --noEmit --strict --skipLibCheck --module node16 types.?ts");
  }

  @Test
  void jestEndsWithoutStop() throws Exception {
    assertContains("1 passed", packed.run(project, "npx jest --runInBand unstopped"));
  }

  @Test
  void jestPresetUsesRunningServer() throws Exception {
    try (ServerProcess server = ServerProcess.startWith("--dev")) {
      String jest = " npx jest --preset @shelf/jest-dynamodb preset";
      // The second run creates the tables that the first has deleted.
      for (int run = 0; run < 2; run++) {
        assertContains(
            "1 passed", packed.run(project, "PORT=" + server.endpoint().getPort() + jest));
      }
      server.command("server:stop");
    }
  }

  private static void assertContains(String expected, String output) {
    assertTrue(output.contains(expected), output);
  }
}
