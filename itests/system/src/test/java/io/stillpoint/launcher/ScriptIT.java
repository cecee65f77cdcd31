package io.stillpoint.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.launcher.testing.Installation;
import io.stillpoint.launcher.testing.StillpointProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how bin/stillpoint finds Java and runs the first build. */
@Tag("OPS-2")
class ScriptIT {
  @TempDir Path folder;

  private Installation stillpoint;
  private Path tools;

  @BeforeEach
  void install() throws Exception {
    stillpoint = Installation.in(folder);
    tools = Files.createDirectory(folder.resolve("tools"));
  }

  @AfterEach
  void end() {
    stillpoint.close();
  }

  private static void program(Path file, String... lines) throws IOException {
    Files.createDirectories(file.getParent());
    Files.writeString(file, "#!/bin/sh\n" + String.join("\n", lines) + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private void assertFails(StillpointProcess process, int status, String message) throws Exception {
    assertEquals(status, process.awaitExit(), process::transcript);
    assertEquals(List.of("stillpoint: " + message), process.err());
  }

  @Test
  void detectsOldJavaFromReleaseFile() throws Exception {
    Path java = folder.resolve("java21");
    program(java.resolve("bin/java"), "echo 'started the old Java' >&2", "exit 9");
    Files.writeString(java.resolve("release"), "IMPLEMENTOR=\"X\"\nJAVA_VERSION=\"21.0.8\"\n");
    stillpoint.environment("JAVA_HOME", java.toString());

    assertFails(
        stillpoint.start("--data", "d"),
        2,
        "Java 21 found; Stillpoint needs 25 or newer. Set JAVA_HOME.");
  }

  @Test
  void detectsOldJavaFromVersionOutput() throws Exception {
    Path java = folder.resolve("java8");
    program(java.resolve("bin/java"), "echo 'openjdk version \"1.8.0_402\"' >&2");
    stillpoint.environment("JAVA_HOME", java.toString());

    assertFails(
        stillpoint.start("--data", "d"),
        2,
        "Java 8 found; Stillpoint needs 25 or newer. Set JAVA_HOME.");
  }

  /** With bare line feeds, cmd.exe misses labels. Wine does not. */
  @Test
  @Tag("DEV-5")
  void windowsScriptHasWindowsLineEnds() throws IOException {
    String script = Files.readString(stillpoint.script().resolveSibling("stillpoint.cmd"));
    assertEquals(script.replaceAll("\\R", "\r\n"), script);
  }

  @Test
  void rejectsJavaHomeWithoutJava() throws Exception {
    stillpoint.environment("JAVA_HOME", tools.toString());

    assertFails(
        stillpoint.start("--data", "d"),
        2,
        "JAVA_HOME is " + tools + ", which has no bin/java. Stillpoint needs Java 25 or newer.");
  }

  /** Creates an unbuilt project whose mvn is the given shell script. */
  private Path cloneWith(String... mvn) throws Exception {
    Path clone = folder.toRealPath().resolve("clone");
    Files.createDirectories(clone.resolve("bin"));
    Files.copy(stillpoint.script(), clone.resolve("bin/stillpoint"));
    program(tools.resolve("mvn"), mvn);
    stillpoint.environment("PATH", tools + ":" + System.getenv("PATH"));
    return clone;
  }

  @Test
  void buildsOnFirstUse() throws Exception {
    Path built = Path.of(System.getProperty("stillpoint.distribution"));
    Path clone =
        cloneWith(
            "echo '[INFO] Building Stillpoint engine 0.1.0-SNAPSHOT        [2/5]'",
            "echo '[INFO] noise'",
            "mkdir -p runtime/launcher/target",
            "ln -s " + built + " runtime/launcher/target/stillpoint");
    String script = clone.resolve("bin/stillpoint").toString();

    StillpointProcess first = stillpoint.run(List.of(script, "--version"));

    assertEquals(0, first.awaitExit(), first::transcript);
    assertTrue(first.out().get(0).startsWith("Stillpoint "), first::transcript);
    assertTrue(first.err().get(0).startsWith("Building Stillpoint (first use"), first::transcript);
    assertEquals("  Stillpoint engine", first.err().get(1));
    assertTrue(first.err().get(2).matches("Built in \\d+ s\\."), first::transcript);
    assertEquals(3, first.err().size(), first::transcript);

    StillpointProcess second = stillpoint.run(List.of(script, "--version"));
    assertEquals(0, second.awaitExit(), second::transcript);
    assertEquals(List.of(), second.err());
  }

  @Test
  void printsHelpAndUsageErrorsWithoutBuilding() throws Exception {
    Path clone = cloneWith("exit 1");
    Path sources = stillpoint.script().resolve("../../runtime/launcher/src").normalize();
    Files.createDirectories(clone.resolve("runtime/launcher"));
    Files.createSymbolicLink(clone.resolve("runtime/launcher/src"), sources);
    Files.writeString(clone.resolve("pom.xml"), "<project>\n  <version>7.8</version>\n</project>");
    String script = clone.resolve("bin/stillpoint").toString();

    StillpointProcess help = stillpoint.run(List.of(script, "--help"));
    assertEquals(0, help.awaitExit(), help::transcript);
    assertTrue(help.out().contains("  " + script + " stop   [--data DIR]"), help::transcript);
    assertEquals(List.of(), help.err());
    StillpointProcess version = stillpoint.run(List.of(script, "--version"));
    assertEquals(0, version.awaitExit(), version::transcript);
    assertTrue(version.out().get(0).startsWith("Stillpoint 7.8 on Java "), version::transcript);
    assertFails(
        stillpoint.run(List.of(script, "--quickly")),
        2,
        "Unknown option: '--quickly'. See --help for usage.");

    StillpointProcess start = stillpoint.run(List.of(script, "--instant-tables", "--port=0"));
    assertEquals(1, start.awaitExit(), start::transcript);
    assertTrue(start.err().get(0).startsWith("Building Stillpoint (first use"), start::transcript);
  }

  @Test
  void rejectsConcurrentBuild() throws Exception {
    Path clone = cloneWith("\"$ASKED\" table:list; echo \"[ERROR] status $?\"; exit 1");
    Path script = clone.resolve("bin/stillpoint");
    stillpoint.environment("ASKED", script.toString());

    StillpointProcess first = stillpoint.run(List.of(script.toString()));

    assertEquals(1, first.awaitExit(), first::transcript);
    Path log = clone.resolve("target/first-build.log");
    assertEquals(
        List.of(
            "stillpoint: another process is building the server; retry when it has finished"
                + " (log: "
                + log
                + ")",
            "[ERROR] status 1"),
        Files.readAllLines(log));
  }

  @Test
  void reportsLogOfFailedBuild() throws Exception {
    Path clone = cloneWith("echo '[ERROR] no network'", "exit 1");

    StillpointProcess first =
        stillpoint.run(List.of(clone.resolve("bin/stillpoint").toString(), "--data", "d"));

    assertEquals(1, first.awaitExit(), first::transcript);
    Path log = clone.resolve("target/first-build.log");
    assertEquals(
        List.of("[ERROR] no network", "stillpoint: the build failed; see " + log),
        first.err().subList(1, 3));
    assertTrue(Files.readString(log).contains("no network"));
  }
}
