package io.stillpoint.backup.copy;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.engine.admin.Servers;
import io.stillpoint.engine.deployment.ServerDetails;
import io.stillpoint.engine.deployment.ServerRegistry;
import io.stillpoint.engine.deployment.TestDeployment;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.engine.testing.TestClock;
import io.stillpoint.engine.testing.TestDirectory;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("SNAP-10")
class LocalPinsTest {
  private final TestBackend backend = TestBackend.inMemory();
  private final TestDirectory backends = new TestDirectory(true, new TestClock());
  private TestDeployment deployment;
  private LocalPins pins;

  @BeforeEach
  void start() {
    var shared =
        (CoordinationStore)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {CoordinationStore.class},
                (_, method, arguments) ->
                    method.getName().equals("hasOtherServers")
                        ? true
                        : method.invoke(backend.coordination(), arguments));
    backends.services().addStorage(backend.storage(), TestEngine.properties("local"));
    backends.services().addCoordination(shared, TestEngine.properties("local"));
    deployment = TestDeployment.on(backends, () -> "local");
    pins = new LocalPins(deployment.servers);
  }

  @AfterEach
  void stop() throws Exception {
    deployment.close();
    backends.close();
    backend.close();
  }

  private static ServerRegistry.Report reportOf(String server) {
    var idle = new Servers.Activity(List.of(), Map.of(), 0, List.of(), List.of());
    var details = new ServerDetails("", "", "", 1, false, Map.of(), "", List.of(), idle);
    return new ServerRegistry.Report(server, Instant.EPOCH, Map.of(), Map.of(), details);
  }

  @Test
  void holdsOwnPinWhileItIsClaimed() {
    String name;
    try (LocalPins.Claim claim = pins.claim()) {
      name = claim.name();
      assertTrue(pins.isHeld(name));
    }
    assertFalse(pins.isHeld(name));
  }

  @Test
  void holdsPinOfAnotherServerUntilThatFallsSilent() {
    deployment.servers.put(reportOf("other"), TestEngine.deadline());
    assertTrue(pins.isHeld("local/other/1"));
    assertFalse(pins.isHeld("local/unknown/1"));

    for (int beat = 0; beat < 5; beat++) {
      deployment.servers.heartbeat(reportOf(deployment.servers.id()), TestEngine.deadline());
    }

    assertFalse(pins.isHeld("local/other/1"));
  }
}
