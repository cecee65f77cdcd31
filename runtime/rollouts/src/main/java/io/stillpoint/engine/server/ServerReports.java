package io.stillpoint.engine.server;

import io.stillpoint.engine.admin.CallCounts;
import io.stillpoint.engine.admin.Servers.Activity;
import io.stillpoint.engine.admin.Servers.Status;
import io.stillpoint.engine.admin.Servers.Summary;
import io.stillpoint.engine.deployment.ServerDetails;
import io.stillpoint.engine.deployment.ServerRegistry.Peer;
import io.stillpoint.engine.deployment.ServerRegistry.Reach;
import io.stillpoint.engine.deployment.ServerRegistry.Report;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.format.table.DataFormat;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Converts between a server's summary and its report in the metadata store. */
final class ServerReports {
  /** The age from which a report no longer describes the present. */
  private static final Duration MAX_AGE = Duration.ofSeconds(30);

  private ServerReports() {}

  static Report toReport(
      Summary server, Map<String, Reach> instances, Map<String, CallCounts> shared) {
    return new Report(
        server.id(),
        server.lastContact(),
        instances,
        shared,
        new ServerDetails(
            server.host(),
            server.address(),
            server.version(),
            DataFormat.LATEST.number(),
            /* enforcesPolicies= */ true,
            server.bundles(),
            server.health().name(),
            server.masterKeys(),
            server.activity()));
  }

  /** Reads a stored status. One that only a newer server knows is shown as a warning. */
  private static Status health(String stored) {
    return Stream.of(Status.values())
        .filter(status -> status.name().equals(stored))
        .findAny()
        .orElse(Status.WARNING);
  }

  /** Describes another server. Its health and traffic come only from a recent report. */
  static Summary toSummary(Peer peer, EngineClock clock) {
    ServerDetails details = peer.report().details();
    if (peer.live() && peer.age(clock).compareTo(MAX_AGE) < 0) {
      return toSummary(peer, health(details.health()), details.activity());
    }
    Activity onlySettings =
        new Activity(List.of(), details.activity().settings(), 0, List.of(), List.of());
    return toSummary(peer, peer.live() ? Status.UNKNOWN : Status.UNREACHABLE, onlySettings);
  }

  private static Summary toSummary(Peer peer, Status health, Activity activity) {
    ServerDetails details = peer.report().details();
    return new Summary(
        peer.report().id(),
        details.host(),
        details.address(),
        details.version(),
        details.bundles(),
        health,
        details.masterKeys(),
        peer.report().contact(),
        false,
        activity);
  }
}
