package io.stillpoint.engine.server;

import static io.stillpoint.engine.table.lifecycle.TestEngine.deadline;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.engine.admin.Servers;
import io.stillpoint.engine.admin.Servers.Status;
import io.stillpoint.engine.admin.Servers.Summary;
import io.stillpoint.engine.admin.Usage;
import io.stillpoint.engine.deployment.ServerRegistry;
import io.stillpoint.engine.deployment.ServerRegistry.Peer;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import io.stillpoint.engine.testing.TestBackend;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("OPS-1")
class ServerReportsTest {
  @Test
  void marksSilentServerUnreachableAndForgetsItAfterOneDay() {
    try (TestBackend backend = TestBackend.inMemory();
        TestEngine engine = TestEngine.on(backend)) {
      ServerRegistry servers = engine.deployment.servers;
      Summary live = server("live", Duration.ZERO);
      for (Summary server :
          List.of(
              server("live", Duration.ofHours(1)),
              live,
              server("silent", Duration.ofHours(23)),
              server("gone", Duration.ofHours(25)),
              server(servers.id(), Duration.ZERO))) {
        servers.put(ServerReports.toReport(server, Map.of()), deadline());
      }
      List<Summary> others =
          servers.others(deadline()).stream().map(ServerReports::toSummary).toList();
      assertEquals(
          List.of(Status.WARNING, Status.UNREACHABLE),
          others.stream().map(Summary::health).toList());
      assertEquals(live, others.get(0));
      assertEquals(
          Optional.empty(), backend.coordination().keyValues().get("server", "gone", deadline()));
    }
  }

  @Test
  @Tag("OPS-17")
  void countsServerAsLiveWhileItReportsWhateverItsClockSays() {
    try (TestBackend backend = TestBackend.inMemory();
        TestEngine engine = TestEngine.on(backend)) {
      ServerRegistry servers = engine.deployment.servers;
      for (int report = 0; report < 2; report++) {
        servers.put(
            ServerReports.toReport(server("late", Duration.ofHours(1)), Map.of()), deadline());
        servers.put(
            ServerReports.toReport(server("soon", Duration.ofHours(-1)), Map.of()), deadline());
        servers.others(deadline());
      }
      assertEquals(
          List.of(true, true), servers.others(deadline()).stream().map(Peer::live).toList());

      engine.clock.advance(Duration.ofMinutes(2));

      assertEquals(
          List.of(false, false), servers.others(deadline()).stream().map(Peer::live).toList());
    }
  }

  private static Summary server(String id, Duration silence) {
    Instant contact = Instant.ofEpochMilli(System.currentTimeMillis()).minus(silence);
    return new Summary(
        id,
        "host",
        "",
        "1.0",
        Map.of("a", "1", "b", "2"),
        Status.WARNING,
        List.of(),
        contact,
        false,
        new Servers.Activity(
            List.of(new Servers.Finding("disk", false, "full")),
            Map.of("default", "1f"),
            2.5,
            List.of(new Usage.Traffic("000000000000", "Music", 2.5, 1, 0.5, 0, 0.01)),
            List.of()));
  }
}
