package io.stillpoint.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A fresh Windows under Wine, with conda-forge's JDK for Windows. */
final class Wine {
  private static final Path ENVIRONMENT =
      Path.of(System.getProperty("user.home"), ".cache/stillpoint/windows-jdk-25");
  static final Path JDK = ENVIRONMENT.resolve("Library/lib/jvm");

  private static final long TIMEOUT_MINUTES = 5;

  /** A started program, whose output and error output go to one file. */
  record Program(Process process, Path log) {
    String output() throws IOException {
      return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
    }

    /** Returns the output, once the program has exited with this status. */
    String awaitExit(int status) throws Exception {
      assertTrue(process.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES), output());
      assertEquals(status, process.exitValue(), output());
      return output();
    }

    /** Waits for output that matches, and returns its first group. */
    String await(String regex) throws Exception {
      long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(TIMEOUT_MINUTES);
      Matcher found = Pattern.compile(regex).matcher("");
      while (!found.reset(output()).find()) {
        assertFalse(
            process.waitFor(100, TimeUnit.MILLISECONDS) || System.nanoTime() - deadline > 0,
            output());
      }
      return found.group(1);
    }
  }

  private final Path folder;

  /** Sets Windows up in a folder, which is also the programs' working directory. */
  Wine(Path folder) throws Exception {
    this.folder = folder;
    if (!Files.exists(JDK.resolve("bin/java.exe"))) {
      start(
              "micromamba",
              "create",
              "-y",
              "--prefix=" + ENVIRONMENT,
              "--platform=win-64",
              "--no-deps",
              "--override-channels",
              "--channel=conda-forge",
              "openjdk=25")
          .awaitExit(0);
    }
    Files.createDirectory(temporaryFolder());
    start("wine", "cmd", "/c", "ver").awaitExit(0);
  }

  /** Returns the path by which Windows programs know a file. */
  static String path(Path file) {
    return "Z:" + file.toAbsolutePath().normalize().toString().replace('/', '\\');
  }

  Path temporaryFolder() {
    return folder.resolve("Ann's temp");
  }

  /** Runs lines in cmd.exe. */
  Program batch(String... lines) throws IOException {
    Path script = Files.createTempFile(folder, "script", ".cmd");
    Files.writeString(
        script,
        "@echo off\r\nset \"TMP=%s\"\r\n%s\r\n"
            .formatted(path(temporaryFolder()), String.join("\r\n", lines)));
    return start("wine", "cmd", "/c", path(script));
  }

  private Program start(String... command) throws IOException {
    Path log = Files.createTempFile(folder, "output", ".log");
    ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile());
    Map<String, String> environment = builder.environment();
    environment.keySet().removeIf(name -> name.matches("STILLPOINT_.*|.*JAVA_.*|DISPLAY"));
    environment.put("WINEPREFIX", folder.resolve("wine").toString());
    environment.put("WINEDEBUG", "-all");
    // Wine would download .NET and a browser, and add entries to the user's menu.
    environment.put("WINEDLLOVERRIDES", "mscoree,mshtml,winemenubuilder.exe=");
    return new Program(builder.redirectErrorStream(true).redirectOutput(log.toFile()).start(), log);
  }

  /** Kills the programs of this Windows. */
  void shutDown() throws Exception {
    start("wineserver", "--kill").process().waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES);
    start("wineserver", "--wait").awaitExit(0);
  }
}
