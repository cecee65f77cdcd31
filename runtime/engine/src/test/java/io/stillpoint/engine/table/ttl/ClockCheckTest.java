package io.stillpoint.engine.table.ttl;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.engine.admin.Servers;
import io.stillpoint.engine.deployment.ServerDetails;
import io.stillpoint.engine.deployment.ServerRegistry;
import io.stillpoint.engine.deployment.TestDeployment;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.engine.testing.TestClock;
import io.stillpoint.engine.testing.TestDirectory;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the check that precedes each deletion of expired items. */
@Tag("DDB-6")
class ClockCheckTest {
  private final TestBackend backend = TestBackend.inMemory();
  private final TestClock clock = new TestClock();
  private final TestDirectory backends = new TestDirectory(true, clock);
  private ClockCheck check;

  @BeforeEach
  void readReportOfOtherServer() {
    CoordinationStore shared =
        (CoordinationStore)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {CoordinationStore.class},
                (proxy, method, arguments) ->
                    method.getName().equals("hasOtherServers")
                        ? true
                        : method.invoke(backend.coordination(), arguments));
    backends.services().addStorage(backend.storage(), TestEngine.properties("local"));
    backends.services().addCoordination(shared, TestEngine.properties("local"));
    TestDeployment deployment = TestDeployment.on(backends, () -> "local");
    Instant now = clock.instant();
    ServerDetails details =
        new ServerDetails(
            "",
            "",
            "",
            1,
            Map.of(),
            "",
            List.of(),
            new Servers.Activity(List.of(), Map.of(), 0, List.of(), List.of()));
    deployment.servers.put(
        new ServerRegistry.Report("other", now, Map.of(), Map.of(), details),
        TestEngine.deadline());
    check = new ClockCheck(clock, deployment.servers);
    check.requirePlausible(now);
  }

  @AfterEach
  void close() {
    backends.close();
    backend.close();
  }

  @Test
  void rejectsTimeFarAheadOfAllOtherServers() {
    check.requirePlausible(clock.instant().plusSeconds(60));
    assertThrows(
        TransientException.class, () -> check.requirePlausible(clock.instant().plusSeconds(3_600)));
  }

  @Test
  @Tag("HA-1")
  void doesNotTakeLastReportOfSilentServerForItsPresentTime() {
    clock.advance(Duration.ofMinutes(10));
    assertDoesNotThrow(() -> check.requirePlausible(clock.instant()));
  }
}
