package io.stillpoint.format.table;

import io.stillpoint.api.storage.TableId;
import io.stillpoint.format.item.AttributeValue;
import java.time.Instant;
import java.util.Map;

/**
 * Records the origin of a restored table, as in DynamoDB's RestoreSummary.
 *
 * @param backupArn empty for a point-in-time restore
 * @param time the time of the restored data
 */
public record RestoreSummary(String backupArn, String tableArn, Instant time) {
  public static final TableSetting<RestoreSummary> SETTING =
      new TableSetting<>(
          TableAttribute.RESTORE_SUMMARY,
          summary ->
              Map.of(
                  "backupArn",
                  AttributeValue.s(summary.backupArn()),
                  "tableArn",
                  AttributeValue.s(summary.tableArn()),
                  "time",
                  AttributeValue.n(summary.time().toEpochMilli())),
          fields ->
              new RestoreSummary(
                  fields.text("backupArn"),
                  fields.text("tableArn"),
                  Instant.ofEpochMilli(fields.number("time"))));

  /** The ID of the table from whose items disaster recovery has created this one. */
  public static final TableSetting<TableId> ORIGIN =
      new TableSetting<>(
          TableAttribute.RECOVERED_FROM,
          id -> Map.of("table", AttributeValue.s(id.toString())),
          fields -> TableId.of(fields.text("table")));

  /**
   * The attribute of the TTL that disaster recovery has left off, so that nothing expires before
   * the operator has checked the data. Enabling TTL removes it.
   */
  public static final TableSetting<String> PAUSED_TTL =
      new TableSetting<>(
          TableAttribute.PAUSED_TTL,
          attribute -> Map.of("attribute", AttributeValue.s(attribute)),
          fields -> fields.text("attribute"));

  /** Returns whether the restored data is older than an instant, in the stored milliseconds. */
  public boolean precedes(Instant other) {
    return time.toEpochMilli() < other.toEpochMilli();
  }
}
