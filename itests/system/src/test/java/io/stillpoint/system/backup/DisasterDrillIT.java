package io.stillpoint.system.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.examples.cities.CitiesTable;
import io.stillpoint.examples.cities.Places;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.fixtures.s3.S3TestServer;
import io.stillpoint.system.FelixServer;
import io.stillpoint.system.PostgresServers;
import io.stillpoint.system.SharedServer;
import io.stillpoint.system.Waits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/**
 * Loses a server's data folder and database, and recovers the cities table from the store alone,
 * both from a backup and to a point in time.
 */
@Tag("BKP-2")
@Tag("BKP-5")
class DisasterDrillIT {
  private static final String FILE = "io.stillpoint.backup.cfg";

  @TempDir Path folder;

  @Test
  @Tag("BKP-6")
  @Tag("BKP-9")
  @Tag("slow")
  void recoversFromS3() throws Exception {
    try (S3TestServer s3 = new S3TestServer(folder)) {
      List<String> settings =
          new ArrayList<>(
              List.of(
                  "store=s3://stillpoint/store", "bucket.files.location=s3://stillpoint/files"));
      Path secret = Files.writeString(folder.resolve("backup.key"), "k".repeat(32));
      settings.add("store.encryptionKey=file:" + secret);
      for (String key : List.of("store", "bucket.files")) {
        settings.addAll(
            List.of(
                key + ".endpoint=" + s3.endpoint(),
                key + ".accessKey=" + S3TestServer.ACCESS_KEY,
                key + ".secretKey=" + s3.secretReference()));
      }
      drill(settings);
    }
  }

  @Test
  void recoversFromDirectory() throws Exception {
    drill(
        List.of(
            "store=" + folder.resolve("store"),
            "bucket.files.location=" + folder.resolve("files")));
  }

  private void drill(List<String> settings) throws Exception {
    String database = TestServer.createDatabase();
    Map<String, List<String>> files = new HashMap<>(PostgresServers.homeConfig(database));
    files.put(FILE, settings);
    Map<String, String> expected;
    String arn;
    Map<String, String> latest;
    try (FelixServer server = FelixServer.start(folder.resolve("lost"), "pg", files);
        DynamoDbClient sdk = SharedServer.client(server.endpoint())) {
      CitiesTable cities = new CitiesTable(sdk, "cities");
      cities.create();
      cities.load(Places.sample(), loaded -> {});
      sdk.updateContinuousBackups(r ->
          r.tableName("cities")
              .pointInTimeRecoverySpecification(p -> p.pointInTimeRecoveryEnabled(true)));
      expected = new BackupClient(sdk).checksums("cities");
      assertEquals(List.of(), new BackupClient(sdk).awaitListing());
      arn = new BackupClient(sdk).backUp("cities");
      latest = archiveDeletion(new BackupClient(sdk));
    } finally {
      TestServer.dropDatabase(database);
    }
    try (Stream<Path> lost = Files.walk(folder.resolve("lost"))) {
      for (Path file : lost.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }

    files =
        Map.of(
            FILE,
            settings,
            "io.stillpoint.sqlite-local.cfg",
            FelixServer.localConfig("path=${stillpoint.data}/data/local.db"));
    try (FelixServer server = FelixServer.start(folder.resolve("new"), "local", files);
        DynamoDbClient sdk = SharedServer.client(server.endpoint())) {
      BackupClient client = new BackupClient(sdk);
      assertEquals(List.of(arn), client.awaitListing());
      sdk.restoreTableToPointInTime(
          r -> r.sourceTableName("cities").targetTableName("latest").useLatestRestorableTime(true));
      client.restore(arn, "cities");
      assertEquals(expected, client.checksums("cities"));
      client.awaitActive("latest");
      assertEquals(latest, client.checksums("latest"));
      exportAndImport(client);
    }
  }

  /**
   * Deletes an item after the base copy, so that only the archived log has the change. Returns the
   * new checksums.
   */
  private static Map<String, String> archiveDeletion(BackupClient client) {
    DynamoDbClient sdk = client.sdk();
    Waits.untilRestorable(sdk, "cities", Instant.EPOCH);
    var key = sdk.scan(r -> r.tableName("cities").limit(1)).lastEvaluatedKey();
    sdk.deleteItem(r -> r.tableName("cities").key(key));
    Instant deleted = Instant.now();
    Map<String, String> checksums = client.checksums("cities");
    Waits.untilRestorable(sdk, "cities", deleted);
    return checksums;
  }

  private static void exportAndImport(BackupClient client) {
    DynamoDbClient sdk = client.sdk();
    var table = client.describe("cities");
    String export =
        sdk.exportTableToPointInTime(r -> r.tableArn(table.tableArn()).s3Bucket("files"))
            .exportDescription()
            .exportArn();
    Waits.until(
        "the export is complete",
        () ->
            sdk.describeExport(r -> r.exportArn(export))
                .exportDescription()
                .exportStatusAsString()
                .equals("COMPLETED"));
    var attributes =
        table.attributeDefinitions().stream()
            .filter(attribute ->
                table.keySchema().stream()
                    .anyMatch(key -> key.attributeName().equals(attribute.attributeName())))
            .toList();
    sdk.importTable(r ->
        r.s3BucketSource(source ->
                source
                    .s3Bucket("files")
                    .s3KeyPrefix(
                        "AWSDynamoDB" + export.substring(export.lastIndexOf('/')) + "/data/"))
            .inputFormat("DYNAMODB_JSON")
            .inputCompressionType("GZIP")
            .tableCreationParameters(created ->
                created
                    .tableName("imported")
                    .billingMode("PAY_PER_REQUEST")
                    .keySchema(table.keySchema())
                    .attributeDefinitions(attributes)));
    client.awaitActive("imported");
    assertEquals(client.checksum("cities", null), client.checksum("imported", null));
  }
}
