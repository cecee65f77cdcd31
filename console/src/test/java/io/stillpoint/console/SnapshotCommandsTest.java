package io.stillpoint.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.storage.Gauge;
import io.stillpoint.backup.admin.FileExports;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.ExportRequest;
import io.stillpoint.engine.admin.ExportSummary;
import io.stillpoint.engine.admin.ExportSummary.Source;
import io.stillpoint.engine.admin.SnapshotCapacity;
import io.stillpoint.engine.admin.SnapshotSummary;
import io.stillpoint.engine.admin.Snapshots;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the requests and output of the {@code snapshot:} commands and {@code instance:copy}. */
@Tag("OPS-1")
class SnapshotCommandsTest {
  static final SnapshotSummary OPEN =
      new SnapshotSummary(3, "1", "Music", "local", Instant.EPOCH, 120, 40.4, "export to /m");

  private final List<Object> requests = new ArrayList<>();

  private static TestShell shell(Map<String, ?> results) {
    return new TestShell(TestShell.stub(Snapshots.class, results));
  }

  @Test
  void listsSnapshotsWithTimeAndFreePermits() {
    List<Gauge> gauges =
        List.of(new Gauge("log_bytes", 8192, "Log size"), new Gauge("passes", 3, "Passes"));
    TestShell shell =
        shell(
            Map.of(
                "list",
                List.of(OPEN),
                "capacities",
                List.of(new SnapshotCapacity("local", 4, 3, gauges))));
    String text = shell.run("snapshot:list");
    assertTrue(
        text.matches(
            """
            ID  TABLE  INSTANCE  SNAPSHOT TIME +AGE  ITEMS READ  ITEMS/S  PURPOSE
             3  Music  local     1970-01-01T00:00:00Z  \\d+ h \\d+ min +120 +40  export to /m

            INSTANCE  FREE PERMITS  STORAGE
            local     3 of 4        Log size: 8.0 KiB\
            """),
        text);
    assertEquals(
        """
        [{"id":3,"account":"1","table":"Music","instance":"local",\
        "openedAt":"1970-01-01T00:00:00Z","items":120,"itemsPerSecond":40.4,\
        "purpose":"export to /m"}]\
        """,
        shell.run("snapshot:list --json"));
  }

  @Test
  void exportReportsSizeOrderAndSnapshotTime() {
    TestShell.Answer export =
        arguments -> {
          ExportRequest request = (ExportRequest) arguments[0];
          requests.add(request);
          return new ExportSummary(
              1200,
              34_000,
              Duration.ofMillis(1500),
              !request.anyOrder(),
              Source.SNAPSHOT,
              "kind text",
              Instant.EPOCH,
              Optional.empty());
        };
    TestShell shell = new TestShell(TestShell.stub(FileExports.class, Map.of("export", export)));
    assertEquals(
        """
        Exported:         1,200 items (33.2 KiB) in 1.5 s, 800 items/s
        File:             /m
        Order:            by key
        Snapshot time:    1970-01-01T00:00:00Z
        Database marker:  kind text\
        """,
        shell.run("snapshot:export Music /m --rate 500"));
    shell.assertPrints("snapshot:export Music --discard", "Read: 1,200 items");
    shell.assertPrints("snapshot:export --any-order Music /m", "Order: unordered");

    assertEquals(
        List.of(
            new ExportRequest("000000000000", "Music", Path.of("/m"), 500, false, false, 0),
            ExportRequest.of("000000000000", "Music", null),
            new ExportRequest("000000000000", "Music", Path.of("/m"), 0, true, false, 0)),
        requests);
  }

  @Test
  void exportReportsChangeLogUnlessSnapshotIsForced() {
    TestShell shell =
        new TestShell(
            TestShell.stub(FileExports.class, Map.of("export", summary(Source.CHANGE_LOG))),
            TestShell.stub(Snapshots.class, Map.of("export", summary(Source.SNAPSHOT))));
    shell.assertPrints("snapshot:export Music /m", "As of: 1970-01-01T00:00:00Z");
    shell.assertPrints("snapshot:export Music /m", "Consistency: change log");
    shell.assertPrints("snapshot:export Music /m --force-snapshot", "Snapshot time: 1970");
    shell.assertUsageError("snapshot:export Music /m --force-snapshot --logical");
  }

  private static ExportSummary summary(Source source) {
    return new ExportSummary(
        1, 1, Duration.ZERO, false, source, "", Instant.EPOCH, Optional.empty());
  }

  @Test
  void exportWithoutWaitingStillReportsRefusal() {
    TestShell shell =
        new TestShell(
            TestShell.stub(FileExports.class, Map.of("export", new AdminException("No permit."))));
    assertEquals(
        "No permit.", shell.assertFails("snapshot:export Music /m --no-wait").getMessage());
  }

  @Test
  void defaultFileCannotLeaveItsFolder() {
    TestShell shell = new TestShell(TestShell.stub(FileExports.class, Map.of()));
    shell.assertUsageError("snapshot:export Music --account ../../etc/x");
    shell.assertFails("snapshot:export ../Music");
  }

  @Test
  void closesSnapshotById() {
    TestShell.Answer close = arguments -> requests.add(arguments[0]);
    assertEquals("Closed snapshot 3.", shell(Map.of("close", close)).run("snapshot:close 3"));
    assertEquals(List.of(3L), requests);
    TestShell failing = shell(Map.of("close", new AdminException("Not open.")));
    assertEquals("Not open.", failing.assertFails("snapshot:close 4").getMessage());
  }

  @Test
  void copyReportsSize() {
    assertEquals(
        "Copied 80.0 KiB to /c.db.",
        shell(Map.of("copy", 81_920L)).run("instance:copy local /c.db"));
  }

  @Test
  void rejectsInvalidArguments() {
    for (String arguments : List.of("Music /m --discard", "Music /m /n", "Music /m --rate -1")) {
      shell(Map.of()).assertUsageError("snapshot:export " + arguments);
    }
    for (String id : List.of("x", "-1", "1.5")) {
      shell(Map.of()).assertUsageError("snapshot:close " + id);
    }
  }
}
