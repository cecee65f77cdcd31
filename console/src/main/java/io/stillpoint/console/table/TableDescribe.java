package io.stillpoint.console.table;

import static io.stillpoint.console.command.Services.require;

import com.fasterxml.jackson.databind.JsonNode;
import io.stillpoint.console.command.AccountOption;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ReadOnlyCommand;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.Formats;
import io.stillpoint.console.output.Json;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.console.output.TextTable;
import io.stillpoint.engine.admin.Tables;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Summarizes a table's DescribeTable response and shows which instance holds the table. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("table:describe")
@Command(
    header = "Shows a table's instance, keys, indexes and size.",
    description = "With --json, prints the complete DescribeTable response.",
    footer = {"  table:describe Music", "  table:describe Music --json"})
public final class TableDescribe extends ReadOnlyCommand {
  @Reference volatile Optional<Tables> tableService;

  @Parameters(paramLabel = "TABLE", description = "The table to show.")
  String name;

  @Mixin AccountOption account;
  @Mixin OutputFormat output;

  @Override
  protected String execute() {
    Tables tables = require(tableService);
    if (output.isJson()) {
      return tables.describeJson(account.id(), name);
    }
    String instance = tables.instanceOf(account.id(), name);
    JsonNode table = Json.read(tables.describeJson(account.id(), name)).path("Table");
    return TextTable.join(overview(table, instance), indexes(table));
  }

  private static TextTable overview(JsonNode table, String instance) {
    return TextTable.fields()
        .field("Table", table.path("TableName").asText())
        .field("Instance", instance)
        .field("Status", table.path("TableStatus").asText())
        .field(
            "Created",
            table.has("CreationDateTime")
                ? Formats.time(Instant.ofEpochSecond(table.path("CreationDateTime").asLong()))
                : "")
        .field("Partition key", key(table, table, "HASH"))
        .field("Sort key", key(table, table, "RANGE"))
        .field("Items", Formats.count(table.path("ItemCount").asLong()))
        .field("Size", Formats.bytes(table.path("TableSizeBytes").asLong()))
        .field("Capacity", capacity(table))
        .field(
            "On-demand maximum",
            units(table.path("OnDemandThroughput"), "MaxReadRequestUnits", "MaxWriteRequestUnits"))
        .field(
            "Warm throughput",
            units(table.path("WarmThroughput"), "ReadUnitsPerSecond", "WriteUnitsPerSecond"))
        .field(
            "Table class",
            Formats.words(table.at("/TableClassSummary/TableClass").asText("STANDARD")))
        .field(
            "Deletion protection",
            Formats.yesNo(table.path("DeletionProtectionEnabled").asBoolean()))
        .field("Stream", table.at("/StreamSpecification/StreamViewType").asText())
        .field("ARN", table.path("TableArn").asText())
        .field("ID", table.path("TableId").asText());
  }

  private static TextTable indexes(JsonNode table) {
    TextTable indexes =
        new TextTable(
            "INDEX",
            "TYPE",
            "STATUS",
            "PARTITION KEY",
            "SORT KEY",
            "VECTOR",
            "PROJECTION",
            "#ITEMS",
            "#SIZE");
    for (String type : List.of("GlobalSecondary", "LocalSecondary", "Vector")) {
      for (JsonNode index : table.path(type + "Indexes")) {
        indexes.row(
            index.path("IndexName").asText(),
            Formats.words(type.replace("Secondary", "")),
            index.path("IndexStatus").asText(),
            key(table, index, "HASH"),
            key(table, index, "RANGE"),
            vector(index),
            index.at("/Projection/ProjectionType").asText(),
            Formats.count(index.path("ItemCount").asLong()),
            Formats.bytes(index.path("IndexSizeBytes").asLong()));
      }
    }
    return indexes;
  }

  /**
   * Formats the attributes of one key type as {@code Artist (S), Year (N)}. Empty if there are
   * none.
   */
  private static String key(JsonNode table, JsonNode tableOrIndex, String keyType) {
    StringJoiner attributes = new StringJoiner(", ");
    for (JsonNode element : tableOrIndex.path("KeySchema")) {
      if (element.path("KeyType").asText().equals(keyType)) {
        attributes.add(withType(table, element.path("AttributeName").asText()));
      }
    }
    for (JsonNode element : tableOrIndex.path("SearchSchema")) {
      if (element.path("SearchSchemaElementType").asText().equals(keyType)) {
        attributes.add(withType(table, element.path("AttributeName").asText()));
      }
    }
    return attributes.toString();
  }

  /** Formats what a vector index compares as {@code Embedding (256, COSINE)}. Empty for others. */
  private static String vector(JsonNode index) {
    return index.has("VectorAttribute")
        ? "%s (%s, %s)"
            .formatted(
                index.at("/VectorAttribute/AttributeName").asText(),
                index.path("Dimensions").asText(),
                index.path("DistanceFunction").asText())
        : "";
  }

  private static String withType(JsonNode table, String attribute) {
    for (JsonNode definition : table.path("AttributeDefinitions")) {
      if (definition.path("AttributeName").asText().equals(attribute)) {
        return attribute + " (" + definition.path("AttributeType").asText() + ")";
      }
    }
    return attribute;
  }

  private static String capacity(JsonNode table) {
    if (table.at("/BillingModeSummary/BillingMode").asText().equals("PAY_PER_REQUEST")) {
      return "on demand";
    }
    return "provisioned, "
        + units(table.path("ProvisionedThroughput"), "ReadCapacityUnits", "WriteCapacityUnits");
  }

  /** Formats the read and write members of a throughput setting, omitting any that is missing. */
  private static String units(JsonNode throughput, String read, String write) {
    StringJoiner units = new StringJoiner(", ");
    if (throughput.has(read)) {
      units.add(Formats.count(throughput.get(read).asLong(), "read unit"));
    }
    if (throughput.has(write)) {
      units.add(Formats.count(throughput.get(write).asLong(), "write unit"));
    }
    return units.toString();
  }
}
