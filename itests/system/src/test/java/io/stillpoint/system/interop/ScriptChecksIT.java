package io.stillpoint.system.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;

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

  private static void run(String... command) throws Exception {
    Programs.run(new ProcessBuilder(command).directory(TOOLS));
  }
}
