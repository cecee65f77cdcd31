package io.stillpoint.system.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromN;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromS;

import io.stillpoint.system.Waits;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BackupDetails;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.LocalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;

/** Creates, backs up, restores and compares tables through the SDK. */
record BackupClient(DynamoDbClient sdk) {
  static final int ITEMS = 25;

  static List<KeySchemaElement> key(String hash, String range) {
    return List.of(
        KeySchemaElement.builder().attributeName(hash).keyType("HASH").build(),
        KeySchemaElement.builder().attributeName(range).keyType("RANGE").build());
  }

  static AttributeDefinition attribute(String name, String type) {
    return AttributeDefinition.builder().attributeName(name).attributeType(type).build();
  }

  static GlobalSecondaryIndex keysOnlyIndex() {
    return GlobalSecondaryIndex.builder()
        .indexName("keys")
        .keySchema(key("g", "b"))
        .projection(p -> p.projectionType("KEYS_ONLY"))
        .build();
  }

  /** Creates a table with every attribute type, index kind and projection type. */
  void createWithEveryType(String table) {
    List<KeySchemaElement> composite =
        Stream.concat(key("g", "r").stream(), key("h", "b").stream())
            .sorted(Comparator.comparing(KeySchemaElement::keyTypeAsString))
            .toList();
    sdk.createTable(r ->
        r.tableName(table)
            .billingMode("PAY_PER_REQUEST")
            .tableClass("STANDARD_INFREQUENT_ACCESS")
            .keySchema(key("h", "r"))
            .attributeDefinitions(
                attribute("h", "S"), attribute("r", "N"), attribute("g", "S"), attribute("b", "B"))
            .localSecondaryIndexes(
                LocalSecondaryIndex.builder()
                    .indexName("local")
                    .keySchema(key("h", "b"))
                    .projection(p -> p.projectionType("INCLUDE").nonKeyAttributes("numbers"))
                    .build())
            .globalSecondaryIndexes(
                keysOnlyIndex(),
                GlobalSecondaryIndex.builder()
                    .indexName("composite")
                    .keySchema(composite)
                    .projection(p -> p.projectionType("ALL"))
                    .build()));
    awaitActive(table);
    IntStream.range(0, ITEMS).forEach(n -> sdk.putItem(r -> r.tableName(table).item(item(n))));
  }

  static Map<String, AttributeValue> item(int n) {
    SdkBytes binary = SdkBytes.fromByteArray(new byte[] {0, (byte) (n * 11), -1, '\n'});
    Map<String, AttributeValue> item =
        new HashMap<>(
            Map.of(
                "h",
                fromS("\0é😀\n\"" + n % 3),
                "r",
                fromN("-1." + "9".repeat(35) + (10 + n)),
                "b",
                AttributeValue.fromB(binary),
                "numbers",
                AttributeValue.fromNs(List.of("1E-130", "9.9E125", "0")),
                "strings",
                AttributeValue.fromSs(List.of("", "\\")),
                "binaries",
                AttributeValue.fromBs(List.of(binary)),
                "list",
                AttributeValue.fromL(
                    List.of(
                        AttributeValue.fromNul(true),
                        AttributeValue.fromBool(false),
                        AttributeValue.fromM(Map.of("empty", AttributeValue.fromL(List.of()))))),
                "text",
                fromS("x".repeat(n == 1 ? 390_000 : n))));
    if (n % 4 != 0) {
      item.put("g", fromS("g" + n % 2));
    }
    return item;
  }

  TableDescription describe(String table) {
    return sdk.describeTable(r -> r.tableName(table)).table();
  }

  void awaitActive(String table) {
    Waits.until(table + " is ACTIVE", () -> describe(table).tableStatusAsString().equals("ACTIVE"));
  }

  /** Returns the ARN of a new, complete backup. */
  String backUp(String table) {
    BackupDetails details =
        sdk.createBackup(r -> r.tableName(table).backupName("of-" + table)).backupDetails();
    assertEquals("CREATING", details.backupStatusAsString());
    Waits.until(
        "the backup is AVAILABLE",
        () ->
            sdk.describeBackup(r -> r.backupArn(details.backupArn()))
                .backupDescription()
                .backupDetails()
                .backupStatusAsString()
                .equals("AVAILABLE"));
    return details.backupArn();
  }

  /** Returns all backup ARNs. A new server responds with 503 until it has read the store. */
  List<String> awaitListing() {
    Waits.until(
        "the server has read the store",
        () -> {
          try {
            return sdk.listBackups().hasBackupSummaries();
          } catch (DynamoDbException e) {
            assertEquals(503, e.statusCode(), e::getMessage);
            return false;
          }
        });
    return sdk.listBackups().backupSummaries().stream().map(backup -> backup.backupArn()).toList();
  }

  void restore(String arn, String table) {
    var summary =
        sdk.restoreTableFromBackup(r -> r.backupArn(arn).targetTableName(table))
            .tableDescription()
            .restoreSummary();
    assertTrue(
        summary.restoreInProgress()
            && summary.sourceBackupArn().equals(arn)
            && arn.startsWith(summary.sourceTableArn()),
        summary::toString);
    awaitActive(table);
  }

  /** Returns the checksums of a table and of each index, by key schema and projection. */
  Map<String, String> checksums(String name) {
    TableDescription table = describe(name);
    Map<String, String> sums =
        new TreeMap<>(
            Map.of(table.keySchema() + " " + table.tableClassSummary(), checksum(name, null)));
    table
        .localSecondaryIndexes()
        .forEach(index ->
            sums.put(
                index.keySchema() + " " + index.projection(), checksum(name, index.indexName())));
    table
        .globalSecondaryIndexes()
        .forEach(index ->
            sums.put(
                index.keySchema() + " " + index.projection() + index.indexStatus(),
                checksum(name, index.indexName())));
    return sums;
  }

  /**
   * Returns the item count and a digest that does not depend on the scan order. The index may be
   * null.
   */
  String checksum(String table, String index) {
    List<String> items =
        sdk.scanPaginator(r -> r.tableName(table).indexName(index)).items().stream()
            .map(item -> new TreeMap<>(item).toString())
            .sorted()
            .toList();
    assertFalse(items.isEmpty());
    return items.size()
        + " "
        + UUID.nameUUIDFromBytes(items.toString().getBytes(StandardCharsets.UTF_8));
  }
}
