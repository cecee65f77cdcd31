package io.stillpoint.console.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.engine.admin.Servers;
import io.stillpoint.engine.admin.Servers.Status;
import io.stillpoint.engine.admin.Servers.Summary;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.felix.hc.api.Result;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("OPS-7")
class ServersCheckTest {
  private static final Instant CONTACT = Instant.EPOCH;

  @Test
  void warnsOfSilentServerAndNamesTheRemedy() {
    List<Summary> others = List.of(server("a1", Status.WARNING), server("b2", Status.UNREACHABLE));
    Result result = ServersCheck.check(others);
    assertEquals(Result.Status.WARN, result.getStatus());
    assertTrue(
        result.iterator().next().getMessage().endsWith("server:dismiss b2."), result::toString);
    assertTrue(ServersCheck.check(others.subList(0, 1)).isOk());
  }

  @Test
  void warnsOfAnotherMasterKeyExceptInRotation() {
    Summary self = server("a1", Status.OK, "old");
    assertTrue(
        ServersCheck.masterKeyProblem(self, List.of(server("b2", Status.OK, "new"))).isPresent());
    assertTrue(
        ServersCheck.masterKeyProblem(self, List.of(server("b2", Status.OK, "old", "new")))
            .isEmpty());
  }

  private static Summary server(String id, Status health, String... masterKeys) {
    return new Summary(
        id,
        "host",
        "",
        "1.0",
        Map.of(),
        health,
        List.of(masterKeys),
        CONTACT,
        false,
        new Servers.Activity(List.of(), Map.of(), 0, List.of(), List.of()));
  }
}
