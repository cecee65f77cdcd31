package io.stillpoint.backup.files;

import static io.stillpoint.engine.codec.FieldType.BOOLEAN;
import static io.stillpoint.engine.codec.FieldType.ISO_TIME;
import static io.stillpoint.engine.codec.FieldType.LONG;
import static io.stillpoint.engine.codec.FieldType.TABLE_DEFINITION;
import static io.stillpoint.engine.codec.FieldType.TEXT;
import static io.stillpoint.engine.codec.FieldType.enumOf;
import static io.stillpoint.engine.codec.FieldType.objectOf;

import io.stillpoint.engine.codec.Layout;
import io.stillpoint.engine.codec.RecordCodec;
import io.stillpoint.format.table.TableDefinition;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Describes a backup or export without its files.
 *
 * @param arn ends with the ID
 * @param schedule the schedule that made the backup, or empty
 * @param created when the backup was requested
 * @param bytes the DynamoDB size of the items
 */
public record BackupInfo(
    String arn,
    String name,
    String schedule,
    Instant created,
    TableDefinition table,
    @Nullable Origin origin,
    long items,
    long bytes) {
  /** The folder of the store that holds all backups. */
  public static final String ROOT = "backups/";

  /** Follows the table's name in that of a system backup. Clients cannot choose a name with '$'. */
  public static final String SYSTEM_SUFFIX = "$DeletedTableBackup";

  /** How long a system backup is kept (Developer Guide, "Delete a table with PITR enabled"). */
  public static final Duration SYSTEM_RETENTION = Duration.ofDays(35);

  public static final Layout<BackupInfo> LAYOUT =
      fields ->
          new BackupInfo(
              fields.required("arn", TEXT, BackupInfo::arn),
              fields.required("name", TEXT, BackupInfo::name),
              fields.required("schedule", TEXT, BackupInfo::schedule),
              fields.required("created", ISO_TIME, BackupInfo::created),
              fields.required("table", TABLE_DEFINITION, BackupInfo::table),
              fields.inline(Origin.LAYOUT, BackupInfo::requireOrigin),
              fields.required("items", LONG, BackupInfo::items),
              fields.required("bytes", LONG, BackupInfo::bytes));

  /** Stores a complete backup in the catalog. */
  public static final RecordCodec<BackupInfo> CODEC =
      RecordCodec.json("backup description", LAYOUT);

  /** How the items relate to each other in time. The constant names are stored. */
  public enum Consistency {
    /** All items are as of one instant. */
    SNAPSHOT,
    /**
     * All items are as of one instant: the end of a paged copy, to which the change log has brought
     * them.
     */
    CHANGE_LOG,
    /** Each item is whole, but the items were read at different times. */
    LOGICAL_COPY
  }

  /**
   * Describes how the items were read.
   *
   * @param marker the kind and value of the database's snapshot marker; for a system backup, its
   *     time and archive
   * @param time the instant of the items, or the start of the logical copy
   * @param position null for an export and a system backup
   */
  public record Origin(
      String backend,
      Consistency consistency,
      String marker,
      boolean keyOrdered,
      Instant time,
      @Nullable Position position) {
    private static final Layout<Origin> LAYOUT =
        fields ->
            new Origin(
                fields.required("backend", TEXT, Origin::backend),
                fields.required("consistency", enumOf(Consistency.class), Origin::consistency),
                fields.required("marker", TEXT, Origin::marker),
                fields.required("keyOrdered", BOOLEAN, Origin::keyOrdered),
                fields.required("time", ISO_TIME, Origin::time),
                fields.optional("position", objectOf(Position.LAYOUT), Origin::position));
  }

  public BackupInfo withSize(long newItems, long newBytes) {
    return new BackupInfo(arn, name, schedule, created, table, origin, newItems, newBytes);
  }

  public String id() {
    return arn.substring(arn.lastIndexOf('/') + 1);
  }

  /**
   * Returns whether this is the backup of a deleted table. Its items are in the table's archive.
   */
  public boolean isSystem() {
    return name.endsWith(SYSTEM_SUFFIX);
  }

  /** Returns when a system backup expires, or null for any other backup. */
  public @Nullable Instant expiry() {
    return isSystem() ? created.plus(SYSTEM_RETENTION) : null;
  }

  public String tableArn() {
    return arn.substring(0, arn.indexOf('/', arn.indexOf('/') + 1));
  }

  /** Returns the backup's folder in the store. */
  public String folder() {
    return folder(table.account(), table.name(), id());
  }

  public static String folder(String account, String table, String id) {
    return ROOT + account + "/" + table + "/" + id + "/";
  }

  /** Returns the origin of a backup that is known to be complete. */
  public Origin requireOrigin() {
    return Objects.requireNonNull(origin, "origin");
  }
}
