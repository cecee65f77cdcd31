package io.stillpoint.engine.dynamodb.quota;

import static io.stillpoint.engine.codec.FieldType.TEXT;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.VersionedKeyValueStore;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.codec.FieldType;
import io.stillpoint.engine.codec.Layout;
import io.stillpoint.engine.codec.RecordCodec;
import io.stillpoint.engine.dynamodb.quota.RateLimit.Report;
import io.stillpoint.engine.time.Countdown;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Exchanges the servers' reports on their rate limits through the metadata store, in one row per
 * server. Blocks, and fails as {@link NameRegistry} does. Not thread-safe.
 */
final class DemandExchange {
  private static final String COLLECTION = "demand";
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int MAX_SERVERS = 1000;

  /** A row that does not change for this long is deleted. The servers' clocks need not agree. */
  private static final Duration MAX_SILENCE = Duration.ofSeconds(10);

  /** A single-precision number keeps the rows short. */
  private static final FieldType<Double> DECIMAL =
      TEXT.as("a number", Double::valueOf, number -> Float.toString(number.floatValue()));

  private static final Layout<Report> REPORT =
      fields ->
          new Report(
              fields.required("demand", DECIMAL, Report::demand),
              fields.required("fill", DECIMAL, Report::fill));

  /** A row has one line for each limit. */
  private static final RecordCodec<Map.Entry<String, Report>> LINE =
      RecordCodec.positional(
          "demand report",
          " ",
          fields ->
              Map.entry(
                  fields.required("limit", TEXT, Map.Entry::getKey),
                  fields.inline(REPORT, Map.Entry::getValue)));

  private final NameRegistry registry;
  private final String id = UUID.randomUUID().toString();

  /** When each row expires, by its key and revision. */
  private Map<String, Countdown> expiries = Map.of();

  DemandExchange(NameRegistry registry) {
    this.registry = registry;
  }

  /** Publishes this server's reports, and returns those of the others. Both are keyed by limit. */
  Map<String, List<Report>> exchange(Map<String, Report> own) {
    Deadline deadline = Deadline.after(TIMEOUT);
    Map<String, List<Report>> others = new HashMap<>();
    Map<String, Countdown> previous = expiries;
    try (Lease<CoordinationStore> lease = registry.lease()) {
      VersionedKeyValueStore store = lease.service().keyValues();
      List<VersionedRow> rows = store.list(COLLECTION, "", MAX_SERVERS, deadline);
      VersionedRow ownRow = null;
      expiries = new HashMap<>();
      for (VersionedRow row : rows) {
        String version = row.key() + "@" + row.revision();
        Countdown expiry = previous.getOrDefault(version, registry.clock().after(MAX_SILENCE));
        expiries.put(version, expiry);
        if (row.key().equals(id) && !own.isEmpty()) {
          ownRow = row;
        } else if (row.key().equals(id) || expiry.hasPassed()) {
          store.delete(COLLECTION, row.key(), row.revision(), deadline);
        } else {
          decode(row.value())
              .forEach(
                  (limit, report) ->
                      others.computeIfAbsent(limit, key -> new ArrayList<>()).add(report));
        }
      }
      if (ownRow != null) {
        store.update(COLLECTION, id, ownRow.revision(), encode(own), deadline);
      } else if (!own.isEmpty()) {
        store.create(COLLECTION, id, encode(own), deadline);
      }
    }
    return others;
  }

  static Bytes encode(Map<String, Report> reports) {
    return Bytes.utf8(
        reports.entrySet().stream()
            .map(report -> LINE.encode(report).utf8() + "\n")
            .collect(Collectors.joining()));
  }

  static Map<String, Report> decode(Bytes row) {
    return row.utf8()
        .lines()
        .map(line -> LINE.decode(Bytes.utf8(line)))
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }
}
