package io.stillpoint.engine.dynamodb.table;

import io.stillpoint.api.storage.SpaceSize;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.engine.catalog.TableInfo;
import io.stillpoint.engine.catalog.TableSizes;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.IndexStatus;
import io.stillpoint.format.table.KeyAttribute;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.format.table.Projection;
import io.stillpoint.format.table.RestoreSummary;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableHistory;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.format.table.Throughput;
import io.stillpoint.format.table.Throughput.Units;
import io.stillpoint.protocol.json.JsonWriter;
import io.stillpoint.protocol.model.TableRef;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Writes the TableDescription of the DynamoDB API. As in DynamoDB's responses, a DELETING table has
 * no schema, and an UPDATING one keeps its old capacity and class.
 */
final class DescriptionWriter {
  private final JsonWriter out;
  private final TableInfo table;
  private final TableSizes.@Nullable Sizes sizes;
  private final String arn;

  private DescriptionWriter(
      JsonWriter out, TableInfo table, TableSizes.@Nullable Sizes sizes, String region) {
    this.out = out;
    this.table = table;
    this.sizes = sizes;
    this.arn = TableRef.of(region, table.definition()).requested();
  }

  /**
   * Writes a TableDescription object as the next JSON value.
   *
   * @param region the region to use in ARNs
   */
  static void write(
      JsonWriter out, TableInfo table, TableSizes.@Nullable Sizes sizes, String region) {
    new DescriptionWriter(out, table, sizes, region).write();
  }

  private void write() {
    TableDefinition definition = table.definition();
    out.object();
    out.member("TableName", definition.name());
    out.member("TableStatus", table.status().name());
    if (table.status() != TableStatus.DELETING) {
      schema();
    }
    throughput(definition.throughput(), table.beforeUpdate().throughput(), Spaces.ITEMS);
    writeSize("TableSizeBytes", Spaces.ITEMS);
    out.member("TableArn", arn);
    StreamRules.describe(out, definition, arn);
    out.member("TableId", definition.id().toString());
    long payPerRequestSince = HistoryRules.payPerRequestSince(definition);
    if (payPerRequestSince != 0) {
      out.name("BillingModeSummary").object();
      out.member("BillingMode", definition.billingMode());
      time(
          "LastUpdateToPayPerRequestDateTime",
          table.status() == TableStatus.CREATING ? 0 : payPerRequestSince);
      out.endObject();
    }
    EncryptionRules.describe(out, table);
    tableClass(table.beforeUpdate());
    if (table.status() == TableStatus.CREATING) {
      definition.setting(RestoreSummary.SETTING).ifPresent(this::restoreSummary);
    }
    out.member("DeletionProtectionEnabled", definition.deletionProtection());
    out.endObject();
  }

  private void schema() {
    attributeDefinitions();
    keySchema(table.definition().key());
    out.time("CreationDateTime", table.definition().created());
    indexes("LocalSecondaryIndexes", IndexDefinition.Kind.LOCAL);
    indexes("GlobalSecondaryIndexes", IndexDefinition.Kind.GLOBAL);
    indexes("VectorIndexes", IndexDefinition.Kind.VECTOR);
  }

  /** Writes the class, unless no request has chosen one. */
  private void tableClass(TableDefinition definition) {
    long changed = HistoryRules.of(definition).tableClass();
    if (changed != 0
        || !definition.tableClass().equals("STANDARD")
        || definition.setting(TableHistory.CLASS_REQUESTED).isPresent()) {
      out.name("TableClassSummary").object();
      time("LastUpdateDateTime", changed);
      out.member("TableClass", definition.tableClass()).endObject();
    }
  }

  /** Writes the key attributes of the table and its indexes. DynamoDB omits unused definitions. */
  private void attributeDefinitions() {
    Map<String, AttributeValue.Type> types = new TreeMap<>();
    define(table.definition().key().attributes(), types);
    table.definition().indexes().forEach(index -> define(index.attributes(), types));
    out.name("AttributeDefinitions").array();
    types.forEach((name, type) ->
        out.object()
            .member("AttributeName", name)
            .member("AttributeType", type.name())
            .endObject());
    out.endArray();
  }

  private static void define(
      List<KeyAttribute> attributes, Map<String, AttributeValue.Type> types) {
    attributes.forEach(attribute -> types.put(attribute.name(), attribute.type()));
  }

  /** Writes a time given in epoch milliseconds, unless it is 0. */
  private void time(String member, long millis) {
    if (millis != 0) {
      out.time(member, Instant.ofEpochMilli(millis));
    }
  }

  private void keySchema(KeySchema key) {
    out.name("KeySchema").array();
    key.partition().forEach(attribute -> key(attribute, "HASH"));
    key.sort().forEach(attribute -> key(attribute, "RANGE"));
    out.endArray();
  }

  private void key(KeyAttribute attribute, String role) {
    out.object().member("AttributeName", attribute.name()).member("KeyType", role).endObject();
  }

  private void throughput(Throughput throughput, Throughput before, int space) {
    // A change of the billing mode shows at once.
    Units units =
        (throughput.provisioned().isSet() && before.provisioned().isSet() ? before : throughput)
            .provisioned();
    out.name("ProvisionedThroughput").object();
    TableHistory.Capacity changes = HistoryRules.of(table.definition()).capacityOf(space);
    time("LastIncreaseDateTime", changes.increased());
    time("LastDecreaseDateTime", changes.decreased());
    TableHistory.Capacity completed = HistoryRules.of(table.beforeUpdate()).capacityOf(space);
    out.member("NumberOfDecreasesToday", completed.decreasesOn(System.currentTimeMillis()));
    out.member("ReadCapacityUnits", units.read()).member("WriteCapacityUnits", units.write());
    out.endObject();
    Units onDemand = throughput.onDemand();
    if (onDemand.isSet()) {
      out.name("OnDemandThroughput").object();
      if (onDemand.read() > 0) {
        out.member("MaxReadRequestUnits", onDemand.read());
      }
      if (onDemand.write() > 0) {
        out.member("MaxWriteRequestUnits", onDemand.write());
      }
      out.endObject();
    }
    if (table.status() == TableStatus.DELETING
        || (table.status() == TableStatus.CREATING && !throughput.warm().isSet())) {
      return;
    }
    Units warm = ThroughputRules.effectiveWarm(before);
    out.name("WarmThroughput").object();
    out.member("ReadUnitsPerSecond", warm.read()).member("WriteUnitsPerSecond", warm.write());
    out.member("Status", throughput.warm().equals(before.warm()) ? "ACTIVE" : "UPDATING")
        .endObject();
  }

  private void indexes(String member, IndexDefinition.Kind kind) {
    List<IndexDefinition> indexes =
        table.definition().indexes().stream().filter(index -> index.kind() == kind).toList();
    if (indexes.isEmpty()) {
      return;
    }
    out.name(member).array();
    indexes.forEach(this::index);
    out.endArray();
  }

  private void index(IndexDefinition index) {
    out.object();
    out.member("IndexName", index.name());
    if (index.vector() == null) {
      keySchema(index.key());
    } else {
      VectorRules.describe(out, index, index.vector());
      indexStatus(index);
    }
    projection(index.projection());
    if (index.kind() == IndexDefinition.Kind.GLOBAL) {
      indexStatus(index);
      throughput(
          index.throughput(),
          table.beforeUpdate().index(index.name()).orElse(index).throughput(),
          index.space());
    }
    writeSize("IndexSizeBytes", index.space());
    out.member("IndexArn", arn + "/index/" + index.name());
    out.endObject();
  }

  /** Only an index that is being added to an existing table says whether it is backfilling. */
  private void indexStatus(IndexDefinition index) {
    out.member("IndexStatus", index.status().name());
    if (index.status() == IndexStatus.CREATING
        && table.definition().status() != TableStatus.CREATING) {
      out.member("Backfilling", index.backfilling());
    }
  }

  private void restoreSummary(RestoreSummary summary) {
    out.name("RestoreSummary")
        .object()
        .member("SourceBackupArn", summary.backupArn().isEmpty() ? null : summary.backupArn());
    out.member("SourceTableArn", summary.tableArn()).time("RestoreDateTime", summary.time());
    out.member("RestoreInProgress", true).endObject();
  }

  private void projection(Projection projection) {
    out.name("Projection").object();
    out.member("ProjectionType", projection.type().name());
    if (projection.type() == Projection.Type.INCLUDE) {
      out.name("NonKeyAttributes").array();
      projection.nonKeyAttributes().forEach(out::value);
      out.endArray();
    }
    out.endObject();
  }

  /** Omits an unknown size, because a client would take 0 for an empty table. */
  private void writeSize(String bytesMember, int space) {
    if (sizes != null) {
      SpaceSize size = sizes.of(space);
      out.member(bytesMember, size.bytes());
      out.member("ItemCount", size.entries());
    }
  }
}
