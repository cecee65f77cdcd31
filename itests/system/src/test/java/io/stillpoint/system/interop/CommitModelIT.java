package io.stillpoint.system.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the model of the Cassandra backend's commit protocol with Spin. */
@Tag("interop")
class CommitModelIT {
  private static final Path MODEL =
      Path.of(System.getProperty("stillpoint.root"), "cassandra-bundle/src/test/spin/commit.pml");

  @TempDir private Path folder;

  @Test
  void holdsInEveryInterleaving() throws Exception {
    String output = verify("ALL_SAFEGUARDS");
    System.out.println(output);
    assertTrue(output.contains("errors: 0"), output);
    assertFalse(
        output.contains("Search not completed") || output.contains("depth too small"), output);
  }

  @ParameterizedTest
  @CsvSource({
    "NO_FENCE, AfterFence",
    "NO_DRAIN, noChangeAfterFence",
    "STALE_DEFINITION, AfterFence",
    "NO_RAISE_AFTER_TIMEOUT, notAppliedIsFinal",
    "PEER_UNLISTS, notAppliedIsFinal",
    "BLIND_RETIRE, atomicity",
    "NO_TIMESTAMPS, indexMatchesItem"
  })
  void findsViolationWithoutSafeguard(String defect, String property) throws Exception {
    String output = verify(defect);
    assertTrue(
        output
            .lines()
            .anyMatch(line -> line.contains("assertion violated") && line.contains(property)),
        output);
  }

  private String verify(String macro) throws Exception {
    Files.copy(MODEL, folder.resolve("commit.pml"));
    run(Programs.require("spin", "spin").toString(), "-D" + macro, "-a", "commit.pml");
    run(
        Programs.require("gcc", "gcc").toString(),
        "-w",
        "-DSAFETY",
        "-DMEMLIM=2048",
        "-o",
        "pan",
        "pan.c");
    return run(folder.resolve("pan").toString(), "-n");
  }

  private String run(String... command) throws Exception {
    Path output = folder.resolve("output");
    Process process =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertTrue(process.waitFor(10, TimeUnit.MINUTES), command[0] + " timed out");
      String text = Files.readString(output);
      assertEquals(0, process.exitValue(), text);
      return text;
    } finally {
      process.destroyForcibly();
    }
  }
}
