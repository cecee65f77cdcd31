package io.stillpoint.system.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the JavaScript that Stillpoint ships, with the tools that {@code itests/scripts} pins. */
@Tag("DEV-8")
class ScriptChecksIT {
  private static final File TOOLS =
      new File(System.getProperty("stillpoint.root"), "itests/scripts");

  @BeforeAll
  static void installTools() throws Exception {
    run("npm", "ci", "--include=dev", "--ignore-scripts", "--prefer-offline", "--no-audit");
  }

  @Test
  void passTypeCheck() throws Exception {
    run("npm", "run", "types");
  }

  @Test
  void passLinter() throws Exception {
    run("npm", "run", "lint");
  }

  @Test
  void copyOfPreactIsThePinnedVersion() throws Exception {
    Path copy = TOOLS.toPath().resolve("../../console/src/main/resources/web/npm.preact.js");
    Path published = TOOLS.toPath().resolve("node_modules/preact/dist/preact.module.js");
    assertEquals(-1, Files.mismatch(published, copy), "Copy " + published + " to " + copy);
  }

  @Test
  void sbomNamesThePinnedVersionOfPreact() throws Exception {
    ObjectMapper json = new ObjectMapper();
    String version =
        json.readTree(new File(TOOLS, "node_modules/preact/package.json")).get("version").asText();
    JsonNode listed =
        json.readTree(new File(TOOLS, "../../runtime/distribution/preact-component.json"));

    assertEquals(version, listed.get("version").asText());
    assertEquals("pkg:npm/preact@" + version, listed.get("purl").asText());
  }

  private static void run(String... command) throws Exception {
    Programs.run(new ProcessBuilder(command).directory(TOOLS));
  }
}
