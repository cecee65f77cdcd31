package io.stillpoint.console.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.engine.admin.PollerStatus;
import io.stillpoint.engine.admin.PollerStatus.Drop;
import io.stillpoint.engine.admin.PollerStatus.Operation;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.felix.hc.api.Result;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the warnings about deletions that stall without an error. */
@Tag("OPS-7")
class BackgroundWorkCheckTest {
  private static final Instant DUE = Instant.parse("2026-01-01T00:00:00Z");

  private static void assertWarnsAfterMinute(
      List<Operation> operations, List<Drop> drops, String text) {
    PollerStatus status =
        new PollerStatus(
            PollerStatus.State.WORKING,
            1,
            Optional.empty(),
            Duration.ZERO,
            Optional.empty(),
            Map.of(),
            operations,
            List.of(),
            drops,
            Optional.empty());
    assertTrue(BackgroundWorkCheck.check(status, DUE.plusSeconds(59)).isOk());
    Result result = BackgroundWorkCheck.check(status, DUE.plusSeconds(61));
    assertEquals(Result.Status.WARN, result.getStatus());
    assertTrue(result.toString().contains(text), result.toString());
  }

  @Test
  void namesSessionThatBlocksDrop() {
    var holder =
        new PollerStatus.Holder(
            "pid 7",
            Optional.empty(),
            Optional.empty(),
            List.of("AccessShareLock"),
            List.of("t_1"));
    Drop drop = new Drop("pg", "Music", DUE, List.of(holder));
    assertWarnsAfterMinute(List.of(), List.of(drop), "waits for pid 7");
  }

  @Test
  void reportsOverdueDeletion() {
    Operation deletion =
        new Operation("DeleteTable", "1", "Music", "pg", Optional.of(DUE), Optional.empty());
    assertWarnsAfterMinute(List.of(deletion), List.of(), "DeleteTable for 'Music'");
  }
}
