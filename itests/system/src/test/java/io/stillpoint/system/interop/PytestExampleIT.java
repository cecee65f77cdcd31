package io.stillpoint.system.interop;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows examples/pytest, whose tests pass only if each begins with a reset. */
@Tag("interop")
@Tag("DEV-6")
class PytestExampleIT {
  private static final Path EXAMPLE =
      Path.of(System.getProperty("stillpoint.root"), "examples/pytest");

  /** Requests to the server must bypass a proxy, and no request may reach Amazon. */
  private static final String DEAD_PROXY = "http://127.0.0.1:1";

  @Test
  void passesWithBoto3(@TempDir Path environment) throws Exception {
    run(
        Programs.require("python3", "python3-venv").toString(),
        "-m",
        "venv",
        environment.toString());
    run(environment + "/bin/pip", "install", "--no-compile", "-r", "requirements.txt");

    String output =
        run(
            "env",
            "no_proxy=",
            "http_proxy=" + DEAD_PROXY,
            "https_proxy=" + DEAD_PROXY,
            environment + "/bin/pytest",
            "-p",
            "no:cacheprovider");

    assertTrue(output.contains("3 passed"), output);
    assertTrue(output.contains("#sign-in="), output);
  }

  private static String run(String... command) throws Exception {
    ProcessBuilder builder = new ProcessBuilder(command).directory(EXAMPLE.toFile());
    builder.environment().put("PYTHONDONTWRITEBYTECODE", "1");
    builder.environment().put("STILLPOINT_CLASS_CACHE", "off");
    return Programs.run(builder);
  }
}
