package io.stillpoint.migration;

import static io.stillpoint.migration.SourceTable.number;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.SpaceSize;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.format.entry.ItemEntry;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.protocol.json.JsonFields;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Makes each kind of call that a migration would make, so that a missing permission or feature
 * shows before anything is created. Methods block and throw {@link SourceException}.
 */
record SourceProbe(SourceTable source, SourceSettings settings, EngineClock clock) {
  private static final int SAMPLE_ITEMS = 1_000;

  /** The size that one read capacity unit covers in a consistent scan. */
  private static final int READ_UNIT_BYTES = 4_096;

  /** The size of the source, and how long its first copy would take. */
  record Estimate(long items, long bytes, Duration duration) {
    long readUnits() {
      return (bytes + READ_UNIT_BYTES - 1) / READ_UNIT_BYTES;
    }
  }

  /**
   * Reads from the stream, and checks that it has every change since the export, if there is one.
   * Throws {@code BackupException} if the export's files are unusable.
   */
  void checkStream() {
    String arn = source.requireStream(settings.description);
    Map<String, JsonFields> shards = new LinkedHashMap<>();
    Instant created = StreamFollower.listShards(source, arn, shards);
    if (!shards.isEmpty()) {
      String lastListed = List.copyOf(shards.keySet()).get(shards.size() - 1);
      new Shard(lastListed, "", Shard.Status.UNANCHORED, created, created)
          .poll(source, arn, clock.instant(), key -> {});
    }
    if (!source.migration().export().isEmpty()) {
      ExportFolder export = new ExportFolder(source.migration().export());
      export.requireCovered(settings.description, created, clock.instant());
      export.open(settings.definition).close();
    }
  }

  /** Reads an item by its key. Whether it exists does not matter. */
  void checkReadByKey() {
    KeySchema schema = settings.definition.key();
    source.get(schema, List.of(anyKey(schema)), items -> {});
  }

  private static EntryKey anyKey(KeySchema schema) {
    Map<String, AttributeValue> attributes = new HashMap<>();
    for (var key : schema.attributes()) {
      attributes.put(
          key.name(),
          switch (key.type()) {
            case N -> AttributeValue.n(0);
            case B -> AttributeValue.b(Bytes.utf8("0"));
            default -> AttributeValue.s("0");
          });
    }
    return ItemEntry.key(schema, attributes);
  }

  /** Times one page of a scan, and extrapolates to the whole table. */
  Estimate estimate() {
    long rate = source.migration().rate();
    long maxItemsPerSecond = rate == 0 ? Long.MAX_VALUE : rate;
    int limit = (int) Math.min(SAMPLE_ITEMS, maxItemsPerSecond);
    long start = clock.nanoTime();
    SourceTable.ScanPage page = source.scan(settings.definition.key(), 0, null, limit);
    double seconds = (clock.nanoTime() - start) / 1e9;
    SpaceSize sample = SpaceSize.of(page.items());
    // DynamoDB updates its statistics only every six hours, so the sample may be larger.
    long items = Math.max(number(settings.description, "ItemCount"), sample.entries());
    long bytes = Math.max(number(settings.description, "TableSizeBytes"), sample.bytes());
    // The copy scans all segments at once.
    double unlimited = SourceTable.SEGMENTS * Math.max(1, sample.entries()) / seconds;
    double itemsPerSecond = Math.min(unlimited, (double) maxItemsPerSecond);
    return new Estimate(items, bytes, Duration.ofSeconds((long) Math.ceil(items / itemsPerSecond)));
  }
}
