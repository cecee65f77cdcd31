package io.stillpoint.engine.deployment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.protocol.error.ServiceException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the cluster ID survives changes and outages of the home instance. */
@Tag("OPS-5")
class ClusterIdentityTest {
  private final TestBackend local = TestBackend.inMemory();
  private final TestBackend main = TestBackend.inMemory();
  private final BackendDirectory backends = new BackendDirectory();
  private String home = "local";

  @AfterEach
  void close() {
    backends.close();
    local.close();
    main.close();
  }

  private void add(String name, TestBackend backend) {
    Map<String, Object> properties =
        Map.of(
            BackendProperties.INSTANCE,
            name,
            BackendProperties.CONTRACT,
            BackendProperties.CONTRACT_VERSION);
    backends.services().addStorage(backend.storage(), properties);
    backends.services().addCoordination(backend.coordination(), properties);
  }

  private ClusterIdentity server() {
    return new ClusterIdentity(backends, () -> home);
  }

  private static Deadline defaultDeadline() {
    return Deadline.after(Duration.ofSeconds(10));
  }

  @Test
  void keepsIdWhenMemberBecomesHome() {
    add("local", local);
    add("main", main);
    ClusterIdentity running = server();
    String id = running.id(defaultDeadline());
    assertEquals(id, main.storage().join(id, defaultDeadline()));
    home = "main";
    assertEquals(id, running.id(defaultDeadline()));
    assertEquals(id, server().id(defaultDeadline()), "after a restart");
  }

  @Test
  void newHomeJoinsExistingCluster() {
    add("local", local);
    ClusterIdentity running = server();
    String id = running.id(defaultDeadline());
    add("main", main);
    home = "main";
    assertEquals(id, running.id(defaultDeadline()));
    assertEquals(id, server().id(defaultDeadline()), "after a restart");
  }

  @Test
  void cachesIdWhileHomeIsUnavailable() {
    add("local", local);
    ClusterIdentity running = server();
    String id = running.id(defaultDeadline());
    backends.services().removeStorage(local.storage());
    backends.services().removeCoordination(local.coordination());
    assertEquals(id, running.id(defaultDeadline()));
    assertThrows(ServiceException.class, () -> server().id(defaultDeadline()));
  }
}
