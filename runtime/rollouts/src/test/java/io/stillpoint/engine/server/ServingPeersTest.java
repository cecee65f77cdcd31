package io.stillpoint.engine.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.engine.admin.CallCounts;
import io.stillpoint.engine.admin.Servers.Activity;
import io.stillpoint.engine.deployment.ServerDetails;
import io.stillpoint.engine.deployment.ServerRegistry.Peer;
import io.stillpoint.engine.deployment.ServerRegistry.Reach;
import io.stillpoint.engine.deployment.ServerRegistry.Report;
import io.stillpoint.engine.time.EngineClock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("NET-5")
class ServingPeersTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "ready, OK, false, 0, home, true",
    "with a warning, WARNING, false, 0, home, true",
    "starting, FAILED, false, 0, home, false",
    "draining, OK, true, 0, home, false",
    "silent, OK, false, 8, home, false",
    "without the instance, OK, false, 0, orders, false"
  })
  void reliesOnlyOnPeerThatServes(
      String state, String health, boolean draining, int age, String needed, boolean expected) {
    Activity none = new Activity(List.of(), Map.of(), 0, List.of(), List.of());
    Report report =
        new Report(
            "peer",
            Instant.EPOCH,
            Map.of("home", Reach.SERVING),
            draining ? Map.of() : Map.of("home", CallCounts.NONE),
            new ServerDetails("", "", "", 1, false, Map.of(), health, List.of(), none));
    EngineClock clock = new EngineClock();
    Peer peer =
        new Peer(report, clock.nanoTime() - Duration.ofSeconds(age).toNanos(), Duration.ZERO);

    assertEquals(expected, ServingPeers.covers(peer, List.of(needed), clock), state);
  }
}
