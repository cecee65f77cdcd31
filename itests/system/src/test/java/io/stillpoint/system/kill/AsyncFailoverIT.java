package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Fails the home over to a PostgreSQL standby that lacks at least the last four seconds. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class AsyncFailoverIT extends FailoverCases {
  private static final Duration LAG = Duration.ofSeconds(4);

  private Instant duringLag;

  @Override
  void whileStandbyLags() throws Exception {
    duringLag = put("lost");
    server.command("backup:create", TABLE, "--name", "during-lag");
    steps.awaitRestorable(sdk, TABLE, duringLag.plus(LAG));
  }

  @Test
  void restoresWriteThatFailoverHasLost() throws Exception {
    assertEquals(Set.of("replicated", "lost"), restore(duringLag, "Lost"));
  }

  @Test
  void restoresBackupOfLostPeriod() throws Exception {
    Workloads.await(
        "the backup is listed", () -> sdk.listBackups().toString().contains("during-lag"));

    server.command("backup:restore", "during-lag", "FromBackup");

    assertEquals(Set.of("replicated", "lost"), keys(steps.scan(sdk, "FromBackup")));
  }

  /** Runs last, because the other tests must pass without an operator. */
  @Test
  @Order(Integer.MAX_VALUE)
  void needsRecoverOnlyOnce() throws Exception {
    String applied = server.command("recover", "--yes");

    assertTrue(applied.contains("store/backups"), applied);
    String again = server.command("recover");
    assertTrue(again.contains("Nothing needs recovery."), again);
  }
}
