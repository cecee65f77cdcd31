package io.stillpoint.backup.files;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.protocol.json.JsonFields;
import io.stillpoint.protocol.json.JsonWriter;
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

  /** How the items relate to each other in time. The constant names are stored. */
  public enum Consistency {
    /** All items are as of one instant. */
    SNAPSHOT,
    /** Each item is whole, but the items were read at different times. */
    LOGICAL_COPY
  }

  /**
   * Describes how the items were read.
   *
   * @param marker the kind and value of the database's snapshot marker; for a system backup, its
   *     time and archive
   * @param time the time of the snapshot, or the start of the logical copy
   * @param position null for an export, a system backup, and a backup of an earlier version
   */
  public record Origin(
      String backend,
      Consistency consistency,
      String marker,
      boolean keyOrdered,
      Instant time,
      @Nullable Position position) {}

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

  /** Writes the members into an open JSON object. */
  public JsonWriter write(JsonWriter out) {
    Origin origin = requireOrigin();
    if (origin.position() != null) {
      origin.position().write(out);
    }
    return out.member("arn", arn)
        .member("name", name)
        .member("schedule", schedule)
        .member("created", created.toString())
        .member("backend", origin.backend())
        .member("consistency", origin.consistency().name())
        .member("marker", origin.marker())
        .member("keyOrdered", origin.keyOrdered())
        .member("time", origin.time().toString())
        .member("items", items)
        .member("bytes", bytes)
        .member("table", TableDocument.encode(table).utf8());
  }

  public static BackupInfo read(JsonFields in) {
    Origin origin =
        new Origin(
            in.text("backend"),
            Consistency.valueOf(in.text("consistency")),
            in.text("marker"),
            in.flag("keyOrdered"),
            in.time("time"),
            Position.read(in));
    return new BackupInfo(
        in.text("arn"),
        in.text("name"),
        in.text("schedule"),
        in.time("created"),
        TableDocument.decode(Bytes.utf8(in.text("table"))),
        origin,
        in.number("items"),
        in.number("bytes"));
  }

  /** Returns the origin of a backup that is known to be complete. */
  public Origin requireOrigin() {
    return Objects.requireNonNull(origin, "origin");
  }
}
