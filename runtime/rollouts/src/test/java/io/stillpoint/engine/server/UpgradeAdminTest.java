package io.stillpoint.engine.server;

import static io.stillpoint.engine.table.lifecycle.TestEngine.deadline;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.admin.Servers.Activity;
import io.stillpoint.engine.admin.Upgrades;
import io.stillpoint.engine.admin.Upgrades.Status;
import io.stillpoint.engine.deployment.ServerDetails;
import io.stillpoint.engine.deployment.ServerRegistry.Report;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.format.table.DataFormat;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("RT-15")
class UpgradeAdminTest {
  private static final int LATEST = DataFormat.LATEST.number();

  @Test
  void showsRaisedFormatAndOlderServerThatHasStartedSince() {
    try (TestBackend backend = homeOfFirstRelease();
        TestEngine engine = TestEngine.on(backend)) {
      Upgrades upgrades = new UpgradeAdmin(engine.deployment.id, engine.deployment.servers);
      engine.deployment.servers.put(report(1), deadline());

      assertEquals(
          new Status(LATEST, LATEST, List.of("peer on host (version)")),
          upgrades.status(),
          "[RT-15/older-server]");

      engine.deployment.servers.put(report(LATEST), deadline());
      assertEquals(new Status(LATEST, LATEST, List.of()), upgrades.status());
    }
  }

  private static TestBackend homeOfFirstRelease() {
    TestBackend home = TestBackend.inMemory();
    String identity = "{'format':1,'deployment':'d','moves':[],'inherited':[],'detached':{}}";
    home.coordination()
        .keyValues()
        .create("store", "id", Bytes.utf8(identity.replace('\'', '"')), deadline());
    return home;
  }

  private static Report report(int dataFormat) {
    Activity none = new Activity(List.of(), Map.of(), 0, List.of(), List.of());
    return new Report(
        "peer",
        Instant.EPOCH,
        Map.of(),
        Map.of(),
        new ServerDetails(
            "host", "", "version", dataFormat, false, Map.of(), "OK", List.of(), none));
  }
}
