package io.stillpoint.engine.table.lifecycle;

import static io.stillpoint.engine.testing.Waits.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.engine.admin.PollerStatus;
import io.stillpoint.engine.backend.settings.EngineSettings;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.protocol.model.TableRef;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the control plane status shown to operators. */
@Tag("OPS-4")
class PollerAdminTest {
  private static final String CREATE =
      "{\"TableName\":\"Music\",\"BillingMode\":\"PAY_PER_REQUEST\",\"AttributeDefinitions\":"
          + "[{\"AttributeName\":\"a\",\"AttributeType\":\"S\"}],"
          + "\"KeySchema\":[{\"AttributeName\":\"a\",\"KeyType\":\"HASH\"}]}";

  @Test
  void reportsPendingDeletionWithDueTime() {
    try (TestBackend backend = TestBackend.inMemory();
        TestEngine engine = TestEngine.on(backend)) {
      PollerAdmin poller = engine.poller();
      engine.create(CREATE);
      engine.awaitStatus("Music", "ACTIVE");
      assertEquals(List.of(), poller.status().operations());
      await("the poller is idle", () -> poller.status().state() == PollerStatus.State.IDLE);

      engine.setTransitionDelay(backend.storage(), Duration.ofHours(1));
      engine.delete("Music");
      PollerStatus status =
          await(
              "the next pass is scheduled",
              () -> poller.status().nextWake().isPresent() ? poller.status() : null);
      PollerStatus.Operation deletion = status.operations().get(0);
      assertEquals("DeleteTable", deletion.name());
      assertEquals(PollerStatus.State.WORKING, status.state(), "a deletion is pending");
      assertEquals("Music", deletion.table());
      assertEquals("local", deletion.instance());
      // The pass is scheduled by a relative delay, so the two times differ slightly.
      assertTrue(
          Duration.between(deletion.due().orElseThrow(), status.nextWake().orElseThrow())
                  .abs()
                  .compareTo(Duration.ofSeconds(1))
              < 0,
          status.toString());
      assertEquals(1, status.wakes().get("start"));
      assertTrue(status.wakes().get("table") >= 1, status.toString());

      long before = status.passes();
      poller.wake();
      await("a pass follows the wake-up", () -> poller.status().passes() > before);
      assertEquals(1, poller.status().wakes().get("operator"));
    }
  }

  @Test
  void addsDelayOfInstanceToInstantDeletion() {
    SettingsSource instant = new SettingsSource(EngineSettings.of(Map.of("instantTables", "true")));
    try (TestBackend backend = TestBackend.inMemory();
        TestEngine engine = TestEngine.on(backend)) {
      engine.create(CREATE);
      engine.awaitStatus("Music", "ACTIVE");
      engine.setTransitionDelay(backend.storage(), Duration.ofHours(1));
      TableLifecycle lifecycle = engine.deployment.get(TableLifecycle.class);
      // The deletion stays pending, as if the backend had deferred its drop.
      lifecycle.onDeferred(() -> {});
      engine.deployment.stopBackgroundWork();
      Instant requested = engine.clock.instant().truncatedTo(ChronoUnit.MILLIS);
      lifecycle.delete(
          engine.operationsWith(instant).find(TableRef.of("Music"), TestEngine.context()),
          requested);

      PollerStatus status = engine.deployment.create(PollerAdmin.class, instant).status();

      assertEquals(
          requested.plus(Duration.ofHours(1)), status.operations().get(0).due().orElseThrow());
    }
  }

  @Test
  void reportsUnavailableHomeInstance() {
    try (TestEngine engine = new TestEngine(step -> {})) {
      PollerStatus status = engine.poller().status();
      assertTrue(status.problem().orElse("").contains("'local'"), status.problem().orElse(""));
      assertEquals(List.of(), status.operations());
    }
  }
}
