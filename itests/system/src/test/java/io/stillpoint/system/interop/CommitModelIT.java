package io.stillpoint.system.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the model of the Cassandra backend's commit protocol with Spin. */
@Tag("interop")
class CommitModelIT {
  private static final Path MODEL =
      Path.of(System.getProperty("stillpoint.root"), "cassandra-bundle/src/test/spin/commit.pml");

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"LOCKS", "DIRECT"})
  void holdsInEveryInterleaving(String path) throws Exception {
    String output = verify(path, "ALL_SAFEGUARDS");
    System.out.println(output);
    assertTrue(output.contains("errors: 0"), output);
    assertFalse(
        output.contains("Search not completed") || output.contains("depth too small"), output);
  }

  @ParameterizedTest
  @CsvSource({
    "LOCKS, NO_FENCE, AfterFence",
    "LOCKS, NO_DRAIN, noChangeAfterFence",
    "LOCKS, STALE_DEFINITION, AfterFence",
    "LOCKS, NO_RAISE_AFTER_TIMEOUT, notAppliedIsFinal",
    "LOCKS, PEER_UNLISTS, notAppliedIsFinal",
    "LOCKS, BLIND_RETIRE, atomicity",
    "LOCKS, NO_TIMESTAMPS, indexMatchesItem",
    "DIRECT, NO_ANNOUNCE, noChangeAfterFence",
    "DIRECT, NO_REVOKE, noChangeAfterFence",
    "DIRECT, RETIRE_WITHOUT_REVOKE, noChangeAfterFence",
    "DIRECT, PLAIN_REVOKE, notAppliedIsFinal",
    "DIRECT, IGNORE_LOCK, noLostUpdate",
    "DIRECT, NO_REVOKE_AFTER_TIMEOUT, notAppliedIsFinal",
    "DIRECT, UNLIST_IN_DOUBT, noChangeAfterFence",
    "DIRECT, NO_RECEIPT, notAppliedIsFinal",
    "DIRECT, REUSED_RECEIPT, notAppliedIsFinal"
  })
  void findsViolationWithoutSafeguard(String path, String defect, String property)
      throws Exception {
    String output = verify(path, defect);
    assertTrue(
        output
            .lines()
            .anyMatch(line -> line.contains("assertion violated") && line.contains(property)),
        output);
  }

  private String verify(String path, String macro) throws Exception {
    Files.copy(MODEL, folder.resolve("commit.pml"));
    run(Programs.require("spin", "spin").toString(), "-D" + path, "-D" + macro, "-a", "commit.pml");
    run(
        Programs.require("gcc", "gcc").toString(),
        "-w",
        "-DSAFETY",
        "-DCOLLAPSE",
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
