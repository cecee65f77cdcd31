package io.stillpoint.format.table;

import io.stillpoint.format.item.AttributeValue;
import java.util.Map;

/**
 * Names the source of a table that is being migrated. Clients cannot write while it is set.
 *
 * @param accessKey an access key ID or a reference to one; empty for the default credentials
 * @param secretKey a {@code file:} or {@code env:} reference, or empty
 * @param table the table's name at the source
 * @param rate the items to scan per second, or 0 for no limit
 * @param export the folder of an export that replaces the first scan, or empty
 * @param complete whether the copy has ever caught up with its source. It is part of the definition
 *     so that a snapshot has it as of the same instant as the items
 */
public record TableMigration(
    String endpoint,
    String streamsEndpoint,
    String region,
    String accessKey,
    String secretKey,
    String table,
    long rate,
    String export,
    boolean complete) {
  public static final TableSetting<TableMigration> SETTING =
      new TableSetting<>(TableAttribute.MIGRATION, TableMigration::encode, TableMigration::decode);

  /** Returns the setting of a copy that has caught up. */
  public TableMigration completed() {
    return new TableMigration(
        endpoint, streamsEndpoint, region, accessKey, secretKey, table, rate, export, true);
  }

  private Map<String, AttributeValue> encode() {
    return Map.of(
        "endpoint",
        AttributeValue.s(endpoint),
        "streamsEndpoint",
        AttributeValue.s(streamsEndpoint),
        "region",
        AttributeValue.s(region),
        "accessKey",
        AttributeValue.s(accessKey),
        "secretKey",
        AttributeValue.s(secretKey),
        "table",
        AttributeValue.s(table),
        "rate",
        AttributeValue.n(rate),
        "export",
        AttributeValue.s(export),
        "complete",
        AttributeValue.bool(complete));
  }

  private static TableMigration decode(DocumentFields fields) {
    return new TableMigration(
        fields.text("endpoint"),
        fields.text("streamsEndpoint"),
        fields.text("region"),
        fields.text("accessKey"),
        fields.text("secretKey"),
        fields.text("table"),
        fields.number("rate"),
        fields.text("export"),
        fields.bool("complete"));
  }
}
