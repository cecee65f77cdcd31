package io.stillpoint.engine.admin.impl;

import static io.stillpoint.engine.catalog.StoredFields.number;
import static io.stillpoint.engine.catalog.StoredFields.text;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.VersionedKeyValueStore;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.admin.Servers.Summary;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Keeps the servers' reports in the metadata store. Fails as {@link NameRegistry} does. */
record ServerRows(NameRegistry registry) {
  private static final String COLLECTION = "server";
  private static final Duration MAX_SILENCE = Duration.ofMinutes(1);
  private static final Duration RETENTION = Duration.ofDays(1);
  private static final int MAX_SERVERS = 10_000;

  void put(Summary server, Deadline deadline) {
    try (Lease<CoordinationStore> lease = registry.lease()) {
      VersionedKeyValueStore rows = lease.service().keyValues();
      rows.get(COLLECTION, server.id(), deadline)
          .ifPresentOrElse(
              row -> rows.update(COLLECTION, row.key(), row.revision(), encode(server), deadline),
              () -> rows.create(COLLECTION, server.id(), encode(server), deadline));
    }
  }

  void remove(String id, Deadline deadline) {
    try (Lease<CoordinationStore> lease = registry.lease()) {
      VersionedKeyValueStore rows = lease.service().keyValues();
      rows.get(COLLECTION, id, deadline)
          .ifPresent(row -> rows.delete(COLLECTION, id, row.revision(), deadline));
    }
  }

  /** Returns the reports of all servers but one, and deletes those that have expired. */
  List<Summary> listExcept(String id, Deadline deadline) {
    List<Summary> servers = new ArrayList<>();
    try (Lease<CoordinationStore> lease = registry.lease()) {
      for (VersionedRow row :
          lease.service().keyValues().list(COLLECTION, "", MAX_SERVERS, deadline)) {
        Summary server = decode(row.key(), CanonicalJson.decodeItem(row.value()));
        if (isOlder(server.lastContact(), RETENTION)) {
          remove(server.id(), deadline);
        } else if (!server.id().equals(id)) {
          servers.add(server);
        }
      }
    }
    return servers;
  }

  private boolean isOlder(Instant contact, Duration age) {
    return contact.plus(age).isBefore(registry.clock().instant());
  }

  private static Bytes encode(Summary server) {
    return CanonicalJson.encode(
        Map.of(
            "host", AttributeValue.s(server.host()),
            "address", AttributeValue.s(server.address()),
            "version", AttributeValue.s(server.version()),
            "bundles", join(server.bundles().entrySet()),
            "health", AttributeValue.s(server.health()),
            "findings", join(server.findings()),
            "masterKeys", join(server.masterKeys()),
            "contact", AttributeValue.n(server.lastContact().toEpochMilli())));
  }

  private static AttributeValue join(Collection<?> lines) {
    return AttributeValue.s(lines.stream().map(String::valueOf).collect(Collectors.joining("\n")));
  }

  private Summary decode(String id, Map<String, AttributeValue> item) {
    Instant contact = Instant.ofEpochMilli(number(item, "contact"));
    Map<String, String> bundles = new TreeMap<>();
    text(item, "bundles")
        .lines()
        .map(line -> line.split("=", 2))
        .forEach(pair -> bundles.put(pair[0], pair[1]));
    return new Summary(
        id,
        text(item, "host"),
        text(item, "address"),
        text(item, "version"),
        bundles,
        isOlder(contact, MAX_SILENCE) ? Summary.UNREACHABLE : text(item, "health"),
        text(item, "findings").lines().toList(),
        text(item, "masterKeys").lines().toList(),
        contact,
        false);
  }
}
