package io.stillpoint.backup;

import io.stillpoint.engine.deployment.MetadataCollection;
import io.stillpoint.format.table.ChangeLogSettings;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.StreamDefinition;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableTags;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Defines what disaster recovery adds to a table that a DynamoDB restore would create. */
public final class RecoveredTable {
  /** The metadata store's collection with the IDs of the lost tables that have been recovered. */
  static final MetadataCollection COLLECTION = MetadataCollection.RECOVERED_TABLES;

  private RecoveredTable() {}

  /** Names the settings that {@link #withSettings} carries over. */
  public static List<String> describeSettings(TableDefinition saved) {
    List<String> names = new ArrayList<>();
    saved.setting(TableTags.SETTING).ifPresent(tags -> names.add("tags"));
    ChangeLogSettings.of(saved).enabledStream().ifPresent(stream -> names.add("stream"));
    if (ChangeLogSettings.of(saved).hasRecovery()) {
      names.add("point-in-time recovery");
    }
    if (saved.deletionProtection()) {
      names.add("deletion protection");
    }
    return names;
  }

  /**
   * Adds the saved settings except TTL. They take effect with the table's activation, so that the
   * stream and the archive have every write of a client, and none of the load.
   */
  public static TableDefinition withSettings(
      TableDefinition table, TableDefinition saved, Instant now) {
    ChangeLogSettings old = ChangeLogSettings.of(saved);
    ChangeLogSettings log = ChangeLogSettings.of(table);
    if (old.enabledStream().isPresent()) {
      StreamDefinition stream = old.enabledStream().get();
      log = log.withNewStream(stream.viewType(), stream.shards(), now);
    }
    if (old.hasRecovery()) {
      log = log.withRecovery(old.recoveryDays(), now);
    }
    List<IndexDefinition> indexes =
        table.indexes().stream()
            .map(index -> index.with(saved.index(index.name()).orElse(index).throughput()))
            .toList();
    return table
        .withIndexes(indexes, table.nextSpace())
        .withSettings(
            table.billingMode(), saved.throughput(), table.tableClass(), saved.deletionProtection())
        .with(TableTags.SETTING, saved.setting(TableTags.SETTING).orElse(null))
        .with(ChangeLogSettings.SETTING, log.isRecording() ? log : null);
  }
}
