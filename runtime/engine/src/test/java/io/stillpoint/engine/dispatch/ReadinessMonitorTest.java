package io.stillpoint.engine.dispatch;

import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.engine.lifecycle.TestEngine;
import io.stillpoint.engine.testing.TestBackend;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests readiness while the metadata store fails but its instance still claims to serve. */
@Tag("OPS-7")
class ReadinessMonitorTest {
  @Test
  void followsTheOutcomeOfReads() {
    AtomicBoolean failing = new AtomicBoolean();
    try (TestBackend backend = TestBackend.inMemory();
        TestEngine engine =
            TestEngine.on(
                backend.storage(), failingWhile(failing, backend.coordination()), step -> {});
        ReadinessMonitor monitor = new ReadinessMonitor(engine.registry)) {
      TestEngine.await("the server is ready", monitor::isReady);
      failing.set(true);
      TestEngine.await("the server is not ready", () -> !monitor.isReady());
      failing.set(false);
      TestEngine.await("the server is ready again", monitor::isReady);
    }
  }

  private static CoordinationStore failingWhile(AtomicBoolean failing, CoordinationStore store) {
    return (CoordinationStore)
        Proxy.newProxyInstance(
            CoordinationStore.class.getClassLoader(),
            new Class<?>[] {CoordinationStore.class},
            (proxy, method, arguments) -> {
              if (failing.get() && method.getName().equals("keyValues")) {
                throw new TransientException("timed out");
              }
              return method.invoke(store, arguments);
            });
  }
}
