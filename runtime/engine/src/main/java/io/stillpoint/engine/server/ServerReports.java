package io.stillpoint.engine.server;

import static io.stillpoint.engine.catalog.StoredFields.text;

import io.stillpoint.engine.admin.Servers.Summary;
import io.stillpoint.engine.catalog.ServerRegistry.Peer;
import io.stillpoint.engine.catalog.ServerRegistry.Reach;
import io.stillpoint.engine.catalog.ServerRegistry.Report;
import io.stillpoint.format.item.AttributeValue;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Converts between a server's summary and its report in the metadata store. */
final class ServerReports {
  private ServerReports() {}

  static Report toReport(Summary server, Map<String, Reach> instances) {
    return new Report(
        server.id(),
        server.lastContact(),
        instances,
        Map.of(
            "host", AttributeValue.s(server.host()),
            "address", AttributeValue.s(server.address()),
            "version", AttributeValue.s(server.version()),
            "bundles", join(server.bundles().entrySet()),
            "health", AttributeValue.s(server.health()),
            "findings", join(server.findings()),
            "masterKeys", join(server.masterKeys())));
  }

  private static AttributeValue join(Collection<?> lines) {
    return AttributeValue.s(lines.stream().map(String::valueOf).collect(Collectors.joining("\n")));
  }

  static Summary toSummary(Peer peer) {
    Map<String, AttributeValue> item = peer.report().details();
    Map<String, String> bundles = new TreeMap<>();
    text(item, "bundles")
        .lines()
        .map(line -> line.split("=", 2))
        .forEach(pair -> bundles.put(pair[0], pair[1]));
    return new Summary(
        peer.report().id(),
        text(item, "host"),
        text(item, "address"),
        text(item, "version"),
        bundles,
        peer.live() ? text(item, "health") : Summary.UNREACHABLE,
        text(item, "findings").lines().toList(),
        text(item, "masterKeys").lines().toList(),
        peer.report().contact(),
        false);
  }
}
