package io.stillpoint.system.interop;

import java.io.File;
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

  private static void run(String... command) throws Exception {
    Programs.run(new ProcessBuilder(command).directory(TOOLS));
  }
}
