package io.stillpoint.tck.verdict;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.sqlite.SqliteInstance;
import io.stillpoint.sqlite.tck.SqliteUnderTest;
import io.stillpoint.support.concurrent.Wait;
import io.stillpoint.tck.compatibility.ContractResult;
import io.stillpoint.tck.compatibility.ContractResult.Outcome;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.suite.BackendTck;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Proxy;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.ReflectionSupport;

/** Runs parts of the TCK on SQLite, and checks that it claims no more than it has tested. */
@Tag("VEND-4")
@Tag("ci")
class VerdictTest {
  private static final String INSERTS = "letsOneConcurrentInsertWin";
  private static final String BUSY = "stillpoint.tck.busy";

  @TempDir private Path folder;

  /** In one second, at most 20 slowed writes can follow each other. */
  @Test
  void isInconclusiveOnSlowBackend() throws IOException {
    NestedRun run =
        NestedRun.of(
            Slowed.class,
            "^FastPathContract#reads|returnsOnlyCommittedEntries|"
                + INSERTS
                + "|appliesNoStaleCommitAfterAlter",
            Map.of("stillpoint.tck.workSeconds", "1"),
            folder);

    assertTrue(
        run.lastLine()
            .startsWith(
                "INCONCLUSIVE: [ConcurrencyContract, FastPathContract, FenceContract, WeakeningContract]."),
        run.report());
    assertTrue(run.report().contains(" of 2000 writes that met a call in progress"), run.report());
    assertFalse(run.report().contains("Proved"), run.report());
    assertEquals(Collections.nCopies(4, Outcome.INCONCLUSIVE), run.cells());
    assertEquals(4, run.junit().getTestsAbortedCount());
  }

  @Test
  void provesNoContractWithSampledRace() throws IOException {
    NestedRun run =
        NestedRun.of(
            Plain.class,
            INSERTS + "|readsEveryAcknowledgedWrite",
            Map.of("stillpoint.tck.sample", "true"),
            folder);

    assertFalse(run.report().contains("Proved"), run.report());
    assertEquals(List.of(Outcome.INCONCLUSIVE), run.cells());
    assertEquals(2, run.junit().getTestsSucceededCount());
  }

  /** Otherwise a run that is killed would leave "passed" for a contract that it had only begun. */
  @Test
  void recordsNoOutcomeBeforeContractHasEnded() throws IOException {
    Watched.results = folder;
    NestedRun run =
        NestedRun.of(
            Watched.class,
            INSERTS + "|readsEveryAcknowledgedWrite",
            Map.of("stillpoint.tck.sample", "true"),
            folder);

    assertEquals(2, run.junit().getTestsSucceededCount(), run.report());
    assertEquals(1, run.cells().size());
  }

  @Test
  void failsIfSelectionRunsNoTest() throws IOException {
    NestedRun run =
        NestedRun.of(Plain.class, "Durability", Map.of("stillpoint.tck.sample", "true"), folder);
    assertEquals(1, run.junit().getTotalFailureCount());
    String message = run.junit().getFailures().get(0).getException().getMessage();
    assertTrue(message.contains("run without stillpoint.tck.sample"), message);
    assertTrue(run.lastLine().startsWith("No test ran."), run.report());
    assertFalse(run.report().contains(BUSY), run.report());
  }

  @Test
  void provesRaceThatDidItsWork() throws IOException {
    NestedRun run = NestedRun.of(Slowed.class, "deliversQueueEntryAsDeclared", Map.of(), folder);

    assertTrue(run.report().contains("WeakeningContract (1 passed)"), run.report());
    assertEquals(List.of(Outcome.PASSED), run.cells());
  }

  @Test
  void saysThatUpgradeWasNotTested() throws IOException {
    NestedRun run = upgradeFrom("");

    assertTrue(run.report().contains("UpgradeContract: an upgrade (needs"), run.report());
    assertEquals(List.of(Outcome.NOT_RUN), run.cells());
  }

  @Test
  void testsUpgradeAndRollbackWithPackagedJar() throws Exception {
    NestedRun run = upgradeFrom(sqliteJar().toString());

    assertTrue(run.report().contains("UpgradeContract (2 passed)"), run.report());
  }

  @Test
  void demandsNoRollbackToEarlierSchema() throws Exception {
    Path earlier = Files.copy(sqliteJar(), folder.resolve("earlier.jar"));
    try (FileSystem jar = FileSystems.newFileSystem(earlier)) {
      Path file = jar.getPath(JarFile.MANIFEST_NAME);
      Manifest manifest = new Manifest(new ByteArrayInputStream(Files.readAllBytes(file)));
      Attributes headers = manifest.getMainAttributes();
      headers.putValue(
          "Provide-Capability",
          headers.getValue("Provide-Capability").replaceFirst("schema=\"?\\d+\"?", "schema=1"));
      try (OutputStream out = Files.newOutputStream(file)) {
        manifest.write(out);
      }
    }

    NestedRun run = upgradeFrom(earlier.toString());

    assertTrue(run.report().contains("UpgradeContract (1 passed)"), run.report());
    assertTrue(run.report().contains("a rollback, because the schema has changed"), run.report());
  }

  private NestedRun upgradeFrom(String jar) throws IOException {
    return NestedRun.of(
        Plain.class,
        "UpgradeContract",
        Map.of("stillpoint.tck.previous", jar, BUSY, "true"),
        folder);
  }

  private static Path sqliteJar() throws Exception {
    Path jar =
        Path.of(SqliteInstance.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    Assumptions.assumeTrue(Files.isRegularFile(jar), "not run: needs the packaged SQLite bundle");
    return jar;
  }

  /** Surefire runs no static nested class by itself. */
  static class Plain extends BackendTck {
    @Override
    public BackendUnderTest backend() throws IOException {
      return SqliteUnderTest.file();
    }
  }

  /** Fails each test that begins after an outcome was recorded. */
  static class Watched extends Plain {
    private static Path results;

    @BeforeEach
    void requireNoOutcome() throws IOException {
      assertEquals(List.of(), ContractResult.readAll(results));
    }
  }

  /** Each call of the storage takes 50 ms longer. */
  static class Slowed extends BackendTck {
    @Override
    public BackendUnderTest backend() throws IOException {
      return slowed(BackendUnderTest.class, SqliteUnderTest.file());
    }

    private static <T> T slowed(Class<T> type, Object target) {
      return type.cast(
          Proxy.newProxyInstance(
              type.getClassLoader(),
              new Class<?>[] {type},
              (proxy, method, arguments) -> {
                if (type == StorageEngine.class) {
                  Wait.pause(Duration.ofMillis(50));
                }
                Object result = ReflectionSupport.invokeMethod(method, target, arguments);
                Class<?> returned = method.getReturnType();
                return returned == BackendUnderTest.Instance.class
                        || returned == StorageEngine.class
                    ? slowed(returned, result)
                    : result;
              }));
    }
  }
}
