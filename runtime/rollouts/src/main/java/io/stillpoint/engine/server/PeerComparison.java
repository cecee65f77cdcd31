package io.stillpoint.engine.server;

import io.stillpoint.engine.deployment.ServerRegistry;
import io.stillpoint.engine.deployment.ServerRegistry.Peer;
import io.stillpoint.engine.deployment.ServerRegistry.Report;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Finds a live server that serves every shared instance that this one does, and another. If two
 * servers each lack a different instance, neither is better, so the comparison never takes all
 * servers out. Immutable.
 */
final class PeerComparison {
  static final PeerComparison NO_PEERS = new PeerComparison(List.of());

  /** When a database goes down, a peer may notice later than this server. */
  private static final int CONFIRMING_REPORTS = 2;

  private static final Duration MAX_SILENCE = ServerRegistry.HEARTBEAT_INTERVAL.multipliedBy(3);

  /**
   * This server's instances.
   *
   * @param serving the shared instances that serve
   * @param down tells whether an instance runs but does not serve, which its database may cause
   * @param missing tells whether a needed instance does not run, which no database can cause, or
   *     has never served here, so that clients need not come
   */
  record Own(Set<String> serving, Predicate<String> down, Predicate<String> missing) {}

  /** A better server, and the instances that make it so. */
  record Advantage(String server, List<String> instances) {}

  /** A peer's last report, and how many in a row have named an instance that is down here. */
  private record Observation(Report report, int reportsAhead) {}

  private final List<Observation> observations;

  private PeerComparison(List<Observation> observations) {
    this.observations = observations;
  }

  boolean hasPeers() {
    return !observations.isEmpty();
  }

  /** Returns the comparison after a heartbeat has read the peers' reports. */
  PeerComparison after(List<Peer> peers, Own own) {
    return new PeerComparison(
        peers.stream()
            .filter(peer -> peer.silence().compareTo(MAX_SILENCE) < 0)
            .map(peer -> new Observation(peer.report(), countReportsAhead(peer.report(), own)))
            .toList());
  }

  private int countReportsAhead(Report report, Own own) {
    if (report.servingShared().stream().noneMatch(own.down())) {
      return 0;
    }
    return observations.stream()
        .filter(last -> last.report().id().equals(report.id()))
        .mapToInt(last -> Math.max(1, last.reportsAhead() + (last.report().equals(report) ? 0 : 1)))
        .findAny()
        .orElse(1);
  }

  Optional<Advantage> findBetterThan(Own own) {
    for (Observation peer : observations) {
      List<String> theirs = peer.report().servingShared();
      // The first report may be older than the fault.
      boolean confirmed = peer.reportsAhead() > CONFIRMING_REPORTS;
      List<String> lacking =
          theirs.stream().filter(confirmed ? own.missing().or(own.down()) : own.missing()).toList();
      if (!lacking.isEmpty() && theirs.containsAll(own.serving())) {
        return Optional.of(new Advantage(peer.report().id(), lacking));
      }
    }
    return Optional.empty();
  }
}
