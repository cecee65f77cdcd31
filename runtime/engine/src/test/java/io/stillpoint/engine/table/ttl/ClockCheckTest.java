package io.stillpoint.engine.table.ttl;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.engine.admin.Servers;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.deployment.ServerDetails;
import io.stillpoint.engine.deployment.ServerRegistry;
import io.stillpoint.engine.deployment.TestDeployment;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import io.stillpoint.engine.testing.TestBackend;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the check that precedes each deletion of expired items. */
@Tag("DDB-6")
class ClockCheckTest {
  @Test
  void rejectsTimeFarAheadOfAllOtherServers() {
    try (TestBackend backend = TestBackend.inMemory()) {
      CoordinationStore shared =
          (CoordinationStore)
              Proxy.newProxyInstance(
                  getClass().getClassLoader(),
                  new Class<?>[] {CoordinationStore.class},
                  (proxy, method, arguments) ->
                      method.getName().equals("hasOtherServers")
                          ? true
                          : method.invoke(backend.coordination(), arguments));
      BackendDirectory backends = new BackendDirectory(true);
      backends.services().addStorage(backend.storage(), TestEngine.properties("local"));
      backends.services().addCoordination(shared, TestEngine.properties("local"));
      TestDeployment deployment = TestDeployment.on(backends, () -> "local");
      NameRegistry registry = deployment.registry;
      Instant now = Instant.now();
      ServerDetails details =
          new ServerDetails(
              "",
              "",
              "",
              Map.of(),
              "",
              List.of(),
              new Servers.Activity(List.of(), Map.of(), 0, List.of(), List.of()));
      deployment.servers.put(
          new ServerRegistry.Report("other", now, Map.of(), Map.of(), details),
          TestEngine.deadline());
      ClockCheck check = new ClockCheck(backends.clock(), deployment.servers);
      check.requirePlausible(now.plusSeconds(60));
      assertThrows(TransientException.class, () -> check.requirePlausible(now.plusSeconds(3_600)));
      backends.close();
    }
  }
}
