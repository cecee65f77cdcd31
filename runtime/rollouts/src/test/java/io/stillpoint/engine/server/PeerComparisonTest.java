package io.stillpoint.engine.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.engine.admin.CallCounts;
import io.stillpoint.engine.deployment.ServerRegistry.Peer;
import io.stillpoint.engine.deployment.ServerRegistry.Reach;
import io.stillpoint.engine.deployment.ServerRegistry.Report;
import io.stillpoint.engine.server.PeerComparison.Advantage;
import io.stillpoint.engine.server.PeerComparison.Own;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("RT-6")
class PeerComparisonTest {
  private static final Own DOWN = new Own(Set.of("home"), "orders"::equals, name -> false);
  private static final Own MISSING = new Own(Set.of("home"), name -> false, "orders"::equals);
  private static final Optional<Advantage> PEER =
      Optional.of(new Advantage("peer", List.of("orders")));

  private static Peer peer(int second, Reach orders, String... shared) {
    Map<String, Reach> instances = Map.of("home", Reach.SERVING, "orders", orders);
    return new Peer(
        new Report(
            "peer",
            Instant.ofEpochSecond(second),
            instances,
            Stream.of(shared).collect(Collectors.toMap(name -> name, name -> CallCounts.NONE)),
            null),
        0,
        Duration.ZERO);
  }

  private static Peer serving(int second) {
    return peer(second, Reach.SERVING, "home", "orders");
  }

  private static Optional<Advantage> compare(Own own, Peer... heartbeats) {
    PeerComparison comparison = PeerComparison.NO_PEERS;
    for (Peer peer : heartbeats) {
      comparison = comparison.after(List.of(peer), own);
    }
    return comparison.findBetterThan(own);
  }

  @Test
  void prefersPeerAtOnceIfInstanceDoesNotRunHere() {
    assertEquals(PEER, compare(MISSING, serving(0)));
  }

  @Test
  void prefersPeerThatKeepsReachingTheDatabase() {
    assertEquals(PEER, compare(DOWN, serving(0), serving(3), serving(6)));
  }

  @Test
  void givesPeerTimeToNoticeAnOutage() {
    assertEquals(Optional.empty(), compare(DOWN, serving(0), serving(3)));
    assertEquals(
        Optional.empty(),
        compare(DOWN, serving(0), serving(3), peer(6, Reach.CONNECTING, "home", "orders")));
  }

  @Test
  void countsAnUnchangedReportOnce() {
    assertEquals(Optional.empty(), compare(DOWN, serving(0), serving(0), serving(0)));
  }

  @Test
  void disregardsSilentPeer() {
    Peer silent = new Peer(serving(0).report(), 0, Duration.ofSeconds(9));
    assertEquals(Optional.empty(), compare(MISSING, serving(0), silent));
  }

  @Test
  void disregardsEmbeddedInstance() {
    assertEquals(Optional.empty(), compare(MISSING, peer(0, Reach.SERVING, "home")));
  }

  @Test
  void disregardsPeerThatLacksAnotherInstance() {
    Own own = new Own(Set.of("home", "archive"), name -> false, "orders"::equals);
    assertEquals(Optional.empty(), compare(own, serving(0)));
  }
}
