package io.stillpoint.tck.verdict;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.sqlite.tck.SqliteUnderTest;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.suite.BackendTck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that the TCK finds each {@link QuietDefect}, and explains it in a few lines. */
@Tag("CONF-5")
@Tag("VEND-4")
@Tag("ci")
class QuietDefectsTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @EnumSource(names = "IDLE_CURSOR_EXPIRES", mode = EnumSource.Mode.EXCLUDE)
  void findsAndExplains(QuietDefect defect) throws IOException {
    NestedRun run = run(defect);

    assertEquals(1, run.junit().getTotalFailureCount(), run.report());
    Throwable failure = run.junit().getFailures().get(0).getException();
    List<String> lines = failure.getMessage().lines().toList();
    assertTrue(lines.get(0).startsWith("[" + defect.assertion + "] "), run.report());
    assertTrue(lines.size() <= 5 && failure.getMessage().length() < 1000, run.report());
    assertNull(failure.getCause());
    Path details = Path.of(lines.get(lines.size() - 1).replace("  Details: ", ""));
    assertTrue(Files.readString(details).contains(defect.assertion));
    Files.delete(details);
    if (defect == QuietDefect.SNAPSHOT_DAMAGES_VALUE_WITH_LARGEST_CHECKSUM) {
      assertTrue(lines.get(1).contains("value: byte 4000000 of "), run.report());
    }
  }

  @Test
  void acceptsAndReportsExpiry() throws IOException {
    NestedRun run = run(QuietDefect.IDLE_CURSOR_EXPIRES);

    assertEquals(1, run.junit().getTestsSucceededCount(), run.report());
    assertTrue(run.report().contains("isolation beyond an age of "), run.report());
    assertTrue(run.report().contains("EXPIRED"), run.report());
  }

  private NestedRun run(QuietDefect defect) throws IOException {
    Planted.defect = defect;
    String seconds = defect == QuietDefect.SNAPSHOT_READS_LIVE_DATA_AFTER_FIVE_SECONDS ? "6" : "1";
    return NestedRun.of(
        Planted.class, defect.test, Map.of("stillpoint.tck.snapshotSeconds", seconds), folder);
  }

  static class Planted extends BackendTck {
    private static QuietDefect defect;

    @Override
    public BackendUnderTest backend() throws IOException {
      return new Defective(defect).wrap(SqliteUnderTest.file());
    }
  }
}
