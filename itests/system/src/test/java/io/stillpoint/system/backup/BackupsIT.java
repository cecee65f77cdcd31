package io.stillpoint.system.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.system.SharedServer;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.BackupNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.ListBackupsRequest;
import software.amazon.awssdk.services.dynamodb.model.ProvisionedThroughput;
import software.amazon.awssdk.services.dynamodb.model.ResourceNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.TableAlreadyExistsException;
import software.amazon.awssdk.services.dynamodb.model.TableNotFoundException;

/** Tests the on-demand backup operations on a server without any backup configuration. */
@Tag("DDB-6")
@Tag("BKP-3")
@Tag("BKP-4")
@ExtendWith(SharedServer.class)
class BackupsIT {
  private static final String TABLE = "backup-source";
  private static String arn;

  private final DynamoDbClient sdk;
  private final BackupClient client;

  BackupsIT(DynamoDbClient sdk) {
    this.sdk = sdk;
    client = new BackupClient(sdk);
  }

  @BeforeAll
  static void backUp(DynamoDbClient sdk) {
    BackupClient client = new BackupClient(sdk);
    client.createWithEveryType(TABLE);
    sdk.updateTimeToLive(r ->
        r.tableName(TABLE)
            .timeToLiveSpecification(ttl -> ttl.enabled(true).attributeName("expires")));
    arn = client.backUp(TABLE);
  }

  @Test
  void restoresItemsAndIndexesButNotTimeToLive() {
    client.restore(arn, "backup-copy");
    assertEquals(client.checksums(TABLE), client.checksums("backup-copy"));
    assertNull(client.describe("backup-copy").restoreSummary());
    assertEquals(
        "DISABLED",
        sdk.describeTimeToLive(r -> r.tableName("backup-copy"))
            .timeToLiveDescription()
            .timeToLiveStatusAsString());
    sdk.putItem(r -> r.tableName("backup-copy").item(BackupClient.item(50)));
    sdk.deleteTable(r -> r.tableName("backup-copy"));
  }

  @Test
  @Tag("DDB-13")
  void searchesVectorsExactlyAfterBackfillAndRestore() {
    new VectorTable(sdk, "backup-vectors").checkBackfillAndRestore();
  }

  @Test
  void appliesOverrides() {
    var units =
        ProvisionedThroughput.builder().readCapacityUnits(3L).writeCapacityUnits(4L).build();
    sdk.restoreTableFromBackup(r ->
        r.backupArn(arn)
            .targetTableName("backup-overrides")
            .billingModeOverride("PROVISIONED")
            .provisionedThroughputOverride(units)
            .localSecondaryIndexOverride(List.of())
            .globalSecondaryIndexOverride(
                BackupClient.keysOnlyIndex().copy(index -> index.provisionedThroughput(units))));
    client.awaitActive("backup-overrides");
    // A second backup and restore shows that the overridden settings survive a backup.
    client.restore(client.backUp("backup-overrides"), "backup-second");
    var table = client.describe("backup-second");
    assertEquals(4, table.provisionedThroughput().writeCapacityUnits());
    assertEquals(List.of(), table.localSecondaryIndexes());
    assertEquals(1, table.globalSecondaryIndexes().size());
    assertEquals(client.checksum(TABLE, "keys"), client.checksum("backup-second", "keys"));
  }

  @Test
  void describesListsAndDeletes() {
    var description = sdk.describeBackup(r -> r.backupArn(arn)).backupDescription();
    assertEquals(BackupClient.ITEMS, description.sourceTableDetails().itemCount());
    assertEquals(2, description.sourceTableFeatureDetails().globalSecondaryIndexes().size());
    String second = client.backUp(TABLE);
    assertEquals(arn, sdk.listBackups(r -> r.tableName(TABLE).limit(1)).lastEvaluatedBackupArn());
    assertEquals(List.of(second), list(r -> r.exclusiveStartBackupArn(arn)));
    Instant created = description.backupDetails().backupCreationDateTime();
    assertEquals(List.of(arn, second), list(r -> r.timeRangeLowerBound(created)));
    assertEquals(List.of(), list(r -> r.timeRangeUpperBound(created)));
    assertEquals(List.of(), list(r -> r.backupType("SYSTEM")));
    assertEquals(
        "DELETED",
        sdk.deleteBackup(r -> r.backupArn(second))
            .backupDescription()
            .backupDetails()
            .backupStatusAsString());
    assertEquals(List.of(arn), list(r -> {}));
    assertThrows(BackupNotFoundException.class, () -> sdk.describeBackup(r -> r.backupArn(second)));
  }

  private List<String> list(Consumer<ListBackupsRequest.Builder> filter) {
    return sdk.listBackups(r -> filter.accept(r.tableName(TABLE))).backupSummaries().stream()
        .map(backup -> backup.backupArn())
        .toList();
  }

  @Test
  void rejectsInvalidRequests() {
    assertThrows(TableNotFoundException.class, () -> client.backUp("backup-absent"));
    assertThrows(TableAlreadyExistsException.class, () -> client.restore(arn, TABLE));
    var newIndex = BackupClient.keysOnlyIndex().copy(index -> index.indexName("other"));
    String message =
        assertThrows(
                DynamoDbException.class,
                () ->
                    sdk.restoreTableFromBackup(r ->
                        r.backupArn(arn)
                            .targetTableName("backup-absent")
                            .globalSecondaryIndexOverride(newIndex)))
            .getMessage();
    assertTrue(message.contains("Index other does not match"), message);
    assertThrows(ResourceNotFoundException.class, () -> client.describe("backup-absent"));
  }
}
