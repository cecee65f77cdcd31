package io.stillpoint.engine.dynamodb.quota;

import static io.stillpoint.engine.codec.FieldType.TEXT;
import static io.stillpoint.engine.codec.FieldType.mapOf;
import static io.stillpoint.engine.codec.FieldType.objectOf;

import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.codec.FieldType;
import io.stillpoint.engine.codec.Layout;
import io.stillpoint.engine.codec.RecordCodec;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.deployment.MetadataCollection;
import io.stillpoint.engine.deployment.Rows;
import io.stillpoint.engine.dynamodb.quota.RateLimit.Report;
import io.stillpoint.engine.time.Countdown;
import io.stillpoint.engine.time.EngineClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges the servers' reports on their rate limits through the metadata store, in one row per
 * server. Blocks, and fails as {@link Metadata} does. Not thread-safe.
 */
final class DemandExchange {
  private static final MetadataCollection COLLECTION = MetadataCollection.DEMAND;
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

  static final RecordCodec<Map<String, Report>> CODEC =
      RecordCodec.json(
          "demand report",
          fields -> fields.required("limits", mapOf(objectOf(REPORT)), reports -> reports));

  private final EngineClock clock;
  private final Metadata metadata;
  private final String id = UUID.randomUUID().toString();

  /** When the row of each other server expires, unless it changes. */
  private Map<RowVersion, Countdown> expiries = Map.of();

  private record RowVersion(String key, long revision) {}

  DemandExchange(EngineClock clock, Metadata metadata) {
    this.clock = clock;
    this.metadata = metadata;
  }

  /** Publishes this server's reports, and returns those of the others. Both are keyed by limit. */
  Map<String, List<Report>> exchange(Map<String, Report> own) {
    Deadline deadline = Deadline.after(TIMEOUT);
    try (Lease<CoordinationStore> lease = metadata.lease()) {
      Rows store = Rows.of(lease.service());
      List<VersionedRow> rows = store.list(COLLECTION, "", MAX_SERVERS, deadline);
      VersionedRow ownRow = rows.stream().filter(this::isOwn).findAny().orElse(null);
      List<VersionedRow> otherRows = rows.stream().filter(row -> !isOwn(row)).toList();

      Map<String, List<Report>> others = groupByLimit(deleteSilent(store, otherRows, deadline));
      publish(store, ownRow, own, deadline);
      return others;
    }
  }

  private boolean isOwn(VersionedRow row) {
    return row.key().equals(id);
  }

  /** Deletes the rows that have not changed for {@link #MAX_SILENCE}, and returns the others. */
  private List<VersionedRow> deleteSilent(Rows store, List<VersionedRow> rows, Deadline deadline) {
    Map<RowVersion, Countdown> previous = expiries;
    expiries = new HashMap<>();
    List<VersionedRow> live = new ArrayList<>();
    for (VersionedRow row : rows) {
      RowVersion version = new RowVersion(row.key(), row.revision());
      Countdown expiry = previous.getOrDefault(version, clock.after(MAX_SILENCE));
      expiries.put(version, expiry);
      if (expiry.hasPassed()) {
        store.delete(COLLECTION, row.key(), row.revision(), deadline);
      } else {
        live.add(row);
      }
    }
    return live;
  }

  private static Map<String, List<Report>> groupByLimit(List<VersionedRow> rows) {
    Map<String, List<Report>> byLimit = new HashMap<>();
    for (VersionedRow row : rows) {
      for (Map.Entry<String, Report> report : CODEC.decode(row.value()).entrySet()) {
        byLimit.computeIfAbsent(report.getKey(), limit -> new ArrayList<>()).add(report.getValue());
      }
    }
    return byLimit;
  }

  /** Stores this server's reports. A server without any has no row. */
  private void publish(
      Rows store, @Nullable VersionedRow ownRow, Map<String, Report> reports, Deadline deadline) {
    if (reports.isEmpty()) {
      if (ownRow != null) {
        store.delete(COLLECTION, id, ownRow.revision(), deadline);
      }
    } else if (ownRow == null) {
      store.create(COLLECTION, id, CODEC.encode(reports), deadline);
    } else {
      store.update(COLLECTION, id, ownRow.revision(), CODEC.encode(reports), deadline);
    }
  }
}
