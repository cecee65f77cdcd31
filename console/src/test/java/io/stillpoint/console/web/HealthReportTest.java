package io.stillpoint.console.web;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.console.health.CheckResult;
import io.stillpoint.console.output.Json;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("NET-5")
class HealthReportTest {
  @Test
  void writesTheSameAsTheMapper() {
    List<CheckResult> checks =
        List.of(
            new CheckResult("a \"b\"", false, CheckResult.Status.FAILED, "c:\\d\n%s é"),
            new CheckResult("e", true, CheckResult.Status.OK, ""));

    assertEquals(
        "{\"status\":\"DOWN\",\"checks\":" + Json.write(checks) + "}",
        new HealthReport(false, checks).toJson());
  }
}
