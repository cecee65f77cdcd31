package io.stillpoint.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromN;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromS;

import io.stillpoint.system.kill.ServerProcess;
import io.stillpoint.system.kill.Workloads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.LimitExceededException;
import software.amazon.awssdk.services.dynamodb.model.OperationType;
import software.amazon.awssdk.services.dynamodb.model.QueryResponse;
import software.amazon.awssdk.services.dynamodb.model.SearchVectorsResponse;

/** Checks that the data and the bundle of each release still work. */
@Tag("RT-12")
class BaselineIT {
  private static final Path BASELINE =
      Path.of(System.getProperty("stillpoint.root")).resolve("itests/baseline");

  @TempDir Path folder;

  @TestFactory
  @Tag("RT-7")
  Stream<DynamicTest> servesEveryRelease() throws IOException {
    try (Stream<Path> files = Files.list(BASELINE)) {
      List<Path> releases = files.filter(Files::isDirectory).sorted().toList();
      return DynamicTest.stream(
          releases.stream(),
          Path::toString,
          release -> assertServes(release, Files.createTempDirectory(folder, ""), 4));
    }
  }

  /** Shows that the next release can be recorded and checked. */
  @Test
  void servesRecordingOfThisBuild() throws Exception {
    Path baseline = folder.resolve("next");
    // A folder created later could get the inode of the recorded one, and pass for that folder.
    Path data = Files.createTempDirectory(folder, "");
    Path log = folder.resolve("keep.log");
    ProcessBuilder keep =
        new ProcessBuilder(BASELINE.resolve("keep").toString(), baseline.toString(), "15")
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    keep.environment().put("JAVA_HOME", System.getProperty("java.home"));
    keep.environment().put("STILLPOINT_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
    int status = keep.start().waitFor();
    assertEquals(0, status, Files.readString(log));

    // Song 4 lives so briefly here that it may have expired during the recording.
    assertServes(baseline, data, 3);
  }

  /** The script {@code keep} describes the content. Nothing here depends on its age. */
  private void assertServes(Path baseline, Path data, int songsAtStop) throws Exception {
    Path file = baseline.resolve("data.tar.gz");
    ProcessBuilder tar = new ProcessBuilder("tar", "--no-same-owner", "-xzf", file.toString());
    assertEquals(0, tar.directory(data.toFile()).start().waitFor());
    List<String> key = Files.readAllLines(data.resolve("credentials"));
    Instant stopped = Instant.now();
    try (ServerProcess server =
            ServerProcess.start(
                data, Map.of("io.stillpoint.vendor-old.cfg", List.of("instance=old")));
        DynamoDbClient client = SharedServer.client(server.endpoint(), key.get(0), key.get(1));
        StreamConsumer stream = new StreamConsumer(client, "Music")) {
      // A data folder that is unpacked at another path may be a clone.
      String moved = server.shell("recover --yes --choose deployment/clone=move");
      assertTrue(moved.contains("Applied (move)"), moved);
      server.command("backend:install " + file.resolveSibling("example-backend.jar"));
      server.command("instance:test old");
      Waits.until("TTL has deleted song 4", () -> songs(client, "Music").size() == 3);
      Waits.until(
          "the stream has the deletion",
          () -> stream.poll().stream().anyMatch(each -> each.eventName() == OperationType.REMOVE));
      assertIndexed(client);
      String arn = client.describeTable(r -> r.tableName("Music")).table().tableArn();
      assertEquals("red", client.listTagsOfResource(r -> r.resourceArn(arn)).tags().get(0).value());

      Waits.untilRestorable(client, "Music", stopped);
      server.command("backup:restore kept Backup --on old");
      server.command("backup:restore Music Archive --time " + stopped);
      server.command("table:verify Music");
      List<Map<String, AttributeValue>> songs = songs(client, "Music");
      assertEquals(songs.subList(0, 2), songs(client, "Backup"));
      assertEquals(songs, songs(client, "Archive").subList(0, 3));
      assertTrue(songs(client, "Archive").size() >= songsAtStop, "the archive has every song");
      assertKeepsSignedRecords(server, client);
    }
  }

  /** The sample has a trigger without a function, and a shared limit of three tables. */
  private static void assertKeepsSignedRecords(ServerProcess server, DynamoDbClient client)
      throws Exception {
    client.putItem(
        r -> r.tableName("Music").item(Map.of("artist", fromS("a"), "song", fromN("5"))));
    Workloads.await(
        "the trigger posts a change",
        () -> server.command("trigger:list").contains("Cannot reach the function"));
    assertThrows(LimitExceededException.class, () -> TestTable.withHashKey(client, "fourth"));
  }

  private static List<Map<String, AttributeValue>> songs(DynamoDbClient client, String table) {
    return client.scan(r -> r.tableName(table)).items();
  }

  private static void assertIndexed(DynamoDbClient client) {
    Map<String, String> conditions =
        Map.of(
            "local", "artist = :a", "global", "genre = :g", "multi", "genre = :g AND artist = :a");
    conditions.forEach(
        (index, condition) -> {
          Map<String, AttributeValue> values =
              new HashMap<>(Map.of(":a", fromS("a"), ":g", fromS("g")));
          values.keySet().removeIf(name -> !condition.contains(name));
          QueryResponse found =
              client.query(
                  r ->
                      r.tableName("Music")
                          .indexName(index)
                          .keyConditionExpression(condition)
                          .expressionAttributeValues(values));
          assertEquals(
              List.of("3", "2", "1"),
              found.items().stream().map(item -> item.get("song").n()).toList(),
              index);
        });
    SearchVectorsResponse nearest =
        client.searchVectors(
            r ->
                r.tableName("Music")
                    .indexName("vector")
                    .searchVector(fromN("2"), fromN("1"))
                    .topK(1));
    assertEquals("2", nearest.searchResults().get(0).item().get("song").n());
  }
}
