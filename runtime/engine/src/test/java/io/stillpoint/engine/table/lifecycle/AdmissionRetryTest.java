package io.stillpoint.engine.table.lifecycle;

import static io.stillpoint.engine.testing.Waits.await;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.testing.TestBackend;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Admission must not wait for the next periodic pass, by which time an update is rolled back. */
@Tag("RT-3")
@Tag("ci")
class AdmissionRetryTest {
  @Test
  @SuppressWarnings("try") // The lease only has to be held.
  void triesAgainWhileMetadataStoreIsBusy() {
    try (TestBackend backend = TestBackend.inMemory();
        TestEngine engine = TestEngine.on(backend)) {
      try (Lease<CoordinationStore> slowCall = engine.deployment.metadata.lease()) {
        engine.backends.admission().reconsider("local");

        // A scan of the tables that fails at this moment can schedule the first of these passes.
        await("two delayed passes have run", () -> delayedPasses(engine) >= 2);
        assertFalse(engine.backends.isServing("local"));
      }
      await("the home serves", () -> engine.backends.isServing("local"));
    }
  }

  private static long delayedPasses(TestEngine engine) {
    return engine.control.stats().wakes().getOrDefault("due", 0L);
  }
}
