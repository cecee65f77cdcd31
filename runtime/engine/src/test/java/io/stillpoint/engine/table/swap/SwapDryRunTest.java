package io.stillpoint.engine.table.swap;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.engine.admin.SwapPlan;
import io.stillpoint.engine.testing.TestBackend;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the estimates of a swap dry run. */
class SwapDryRunTest {
  @Test
  @Tag("OPS-1")
  void reportsUnknownSizeWhenMeasurementTimesOut() {
    try (TestBackend home = TestBackend.inMemory();
        TestBackend right = TestBackend.inMemory();
        TestBackend left =
            TestBackend.inMemory()
                .before(
                    "measure",
                    deadline -> {
                      throw new TransientException("the scan timed out");
                    });
        SwapServer server =
            new SwapServer(
                Map.of("local", home, "left", left, "right", right), (table, step) -> {})) {
      server.create("Large");
      SwapPlan plan =
          server.swaps.plan(SwapServer.ACCOUNT, List.of("Large"), "right", false).get(0);
      assertEquals(List.of(), plan.blockers());
      assertEquals(OptionalLong.empty(), plan.items(), "the size is unknown");
      assertEquals(OptionalLong.empty(), plan.estimatedSeconds(), "the duration is unknown");
    }
  }
}
