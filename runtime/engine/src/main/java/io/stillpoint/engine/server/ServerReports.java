package io.stillpoint.engine.server;

import io.stillpoint.engine.admin.CallCounts;
import io.stillpoint.engine.admin.Servers.Status;
import io.stillpoint.engine.admin.Servers.Summary;
import io.stillpoint.engine.deployment.ServerDetails;
import io.stillpoint.engine.deployment.ServerRegistry.Peer;
import io.stillpoint.engine.deployment.ServerRegistry.Reach;
import io.stillpoint.engine.deployment.ServerRegistry.Report;
import java.util.Map;
import java.util.stream.Stream;

/** Converts between a server's summary and its report in the metadata store. */
final class ServerReports {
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

  static Summary toSummary(Peer peer) {
    ServerDetails details = peer.report().details();
    return new Summary(
        peer.report().id(),
        details.host(),
        details.address(),
        details.version(),
        details.bundles(),
        peer.live() ? health(details.health()) : Status.UNREACHABLE,
        details.masterKeys(),
        peer.report().contact(),
        false,
        details.activity());
  }
}
