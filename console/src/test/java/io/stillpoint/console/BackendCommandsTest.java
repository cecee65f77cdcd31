package io.stillpoint.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.storage.Gauge;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.BackendDetails;
import io.stillpoint.engine.admin.BackendSummary;
import io.stillpoint.engine.admin.Backends;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the output of the commands that inspect backend instances. */
@Tag("OPS-1")
class BackendCommandsTest {
  private static final BackendSummary LOCAL =
      new BackendSummary(
          "local",
          "sqlite",
          "sqlite 0.1.0",
          BackendSummary.Status.SERVING,
          Optional.empty(),
          true,
          true,
          "key");
  private static final BackendSummary BROKEN =
      new BackendSummary(
          "pg",
          "",
          "",
          BackendSummary.Status.FAILED,
          Optional.of("No route to host."),
          false,
          false,
          "");

  private static TestShell shell(Map<String, ?> results) {
    return new TestShell(TestShell.stub(Backends.class, results), TestShell.noBundles());
  }

  @Test
  void listsFailedInstanceWithReason() {
    TestShell shell = shell(Map.of("list", List.of(LOCAL, BROKEN)));
    assertEquals(
        """
        INSTANCE  BACKEND  STATUS   HOME  DURABLE  BUNDLE
        local     sqlite   SERVING  yes   yes      sqlite 0.1.0
        pg                 FAILED         no

        pg:  No route to host.\
        """,
        shell.run("backend:list"));
    shell.assertPrints(
        "instance:diag pg", "Reason: No route to host.\nNext step: If this lasts, fix the cause");
    shell.assertPrints("instance:diag pg --json", "\"status\":\"FAILED\"");
  }

  @Test
  void showsLimitsAndGaugesWithUnits() {
    List<Gauge> gauges =
        List.of(new Gauge("log_bytes", 8192, "Log size"), new Gauge("age_ms", 1500, "Age"));
    BackendDetails details =
        new BackendDetails(
            BROKEN,
            7,
            "0.1",
            "exclusive",
            64,
            3,
            0,
            OptionalLong.empty(),
            OptionalLong.of(1000),
            4,
            OptionalLong.of(2),
            4,
            OptionalLong.empty(),
            List.of("swap of Music"),
            List.of("backfill of Cities"),
            Duration.ofMillis(250),
            gauges,
            Optional.empty(),
            List.of());
    TestShell shell = shell(Map.of("describe", details));
    shell.assertPrints(
        "instance:info pg", "Calls in flight: 3 of 64\nFree snapshot permits: 2 of 4\n");
    shell.assertPrints("instance:info pg", "Reason: No route to host.\n");
    shell.assertPrints(
        "instance:info pg", "Holds a slot: swap of Music\nWaits for a slot: backfill of Cities");
    shell.assertPrints("instance:info pg", "Log size: 8.0 KiB\nAge: 1.5 s");
    for (String json :
        List.of(
            "{\"instance\":\"pg\"",
            "\"freeSlots\":null",
            "\"maxBatchEntries\":null",
            "\"name\":\"log_bytes\",\"value\":8192")) {
      shell.assertPrints("instance:info pg --json", json);
    }
  }

  @Test
  void reportsUnknownInstance() {
    TestShell shell =
        shell(Map.of("describe", new AdminException("No instance 'x'."), "list", List.of()));
    assertEquals("No instance 'x'.", shell.assertFails("instance:info x").getMessage());
  }
}
