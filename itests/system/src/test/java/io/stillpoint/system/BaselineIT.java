package io.stillpoint.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromN;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromS;

import io.stillpoint.examples.cities.CitiesTable;
import io.stillpoint.examples.cities.Place;
import io.stillpoint.examples.cities.Places;
import io.stillpoint.system.kill.ServerProcess;
import io.stillpoint.system.kill.Workloads;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.LimitExceededException;
import software.amazon.awssdk.services.dynamodb.model.OperationType;
import software.amazon.awssdk.services.dynamodb.model.QueryResponse;
import software.amazon.awssdk.services.dynamodb.model.SearchVectorsResponse;

/** Checks that the data and the bundles of earlier versions still work. */
@Tag("RT-12")
class BaselineIT {
  private static final Path BASELINE =
      Path.of(System.getProperty("stillpoint.root")).resolve("itests/baseline");

  /** Returns a file of each version that has it. */
  private static List<Path> recorded(String name) throws IOException {
    try (Stream<Path> versions = Files.list(BASELINE)) {
      List<Path> files =
          versions.map(version -> version.resolve(name)).filter(Files::exists).sorted().toList();
      assertFalse(files.isEmpty(), "no " + name + " in " + BASELINE);
      return files;
    }
  }

  /** The script {@code keep} describes the content. Nothing here depends on its age. */
  @Test
  @Tag("RT-7")
  void servesEveryDataFolderWithItsBundle(@TempDir Path folder) throws Exception {
    for (Path file : recorded("data.tar.gz")) {
      Path data = Files.createTempDirectory(folder, "");
      ProcessBuilder tar = new ProcessBuilder("tar", "--no-same-owner", "-xzf", file.toString());
      assertEquals(0, tar.directory(data.toFile()).start().waitFor());
      List<String> key = Files.readAllLines(data.resolve("credentials"));
      Instant stopped = Instant.now();
      try (ServerProcess server =
              ServerProcess.start(
                  data, Map.of("io.stillpoint.vendor-old.cfg", List.of("instance=old")));
          DynamoDbClient client = SharedServer.client(server.endpoint(), key.get(0), key.get(1));
          StreamConsumer stream = new StreamConsumer(client, "Music")) {
        server.command("backend:install " + file.resolveSibling("example-backend.jar"));
        Waits.until("TTL has deleted song 4", () -> songs(client, "Music").size() == 3);
        Waits.until(
            "the stream has the deletion",
            () ->
                stream.poll().stream().anyMatch(each -> each.eventName() == OperationType.REMOVE));
        assertIndexed(client);
        String arn = client.describeTable(r -> r.tableName("Music")).table().tableArn();
        assertEquals(
            "red", client.listTagsOfResource(r -> r.resourceArn(arn)).tags().get(0).value());

        Waits.untilRestorable(client, "Music", stopped);
        server.command("backup:restore kept Backup --on old");
        server.command("backup:restore Music Archive --time " + stopped);
        server.command("table:verify Music");
        List<Map<String, AttributeValue>> songs = songs(client, "Music");
        assertEquals(songs.subList(0, 2), songs(client, "Backup"));
        assertEquals(songs, songs(client, "Archive").subList(0, 3));
        assertEquals(4, songs(client, "Archive").size());
        if (!file.getParent().endsWith("0.0.1")) {
          assertKeepsSignedRecords(server, client);
        }
      }
    }
  }

  /** The sample has a trigger without a function, and a shared limit of three tables. */
  private static void assertKeepsSignedRecords(ServerProcess server, DynamoDbClient client)
      throws Exception {
    Workloads.await(
        "the trigger posts the deletion",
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

  @Test
  @Tag("slow")
  void opensEveryBaselineDatabase(@TempDir Path folder) throws Exception {
    for (Path file : recorded("local.db.gz")) {
      Path data = folder.resolve(file.getParent().getFileName().toString());
      Files.createDirectories(data.resolve("data"));
      try (InputStream in = new GZIPInputStream(Files.newInputStream(file))) {
        Files.copy(in, data.resolve("data/local.db"));
      }
      try (ServerProcess server = ServerProcess.start(data);
          DynamoDbClient client = SharedServer.client(server.endpoint())) {
        assertHasSampleCities(new CitiesTable(client, "Cities"));
        TestTable.withHashKey(client, "new").put(Map.of("pk", TestTable.s("a")));
      }
    }
  }

  /** The jar is the template as it was built for contract 1.0, with its narrow import ranges. */
  @Test
  @Tag("RT-7")
  void runsBundleOfFirstContractVersion(@TempDir Path data) throws Exception {
    Path jar = BASELINE.resolve("0.0/example-backend.jar");
    Files.copy(jar, Files.createDirectories(data.resolve("deploy")).resolve("example.jar"));
    Map<String, List<String>> files =
        Map.of(
            "io.stillpoint.sqlite-local.cfg", List.of("instance=local", "path=data/local.db"),
            "io.stillpoint.vendor-old.cfg", List.of("instance=old"),
            "stillpoint.cfg", List.of("home=local", "default=old"));
    try (ServerProcess server = ServerProcess.start(data, files);
        DynamoDbClient client = SharedServer.client(server.endpoint())) {
      server.awaitServing("old");
      assertTrue(server.command("instance:info old --json").contains("\"contract\":\"1.0\""));
      Path temporary = plantTemporaryFile(data);
      server.command("backend:stop memory --discard");
      assertFalse(Files.exists(temporary), "stopping deletes the bundle's temporary files");
      server.command("backend:uninstall memory");
      server.command("backend:install " + jar);
      TestTable.withHashKey(client, "old").put(Map.of("pk", TestTable.s("a")));
      server.command("swap:start old --to local");
      server.command("swap:status old --wait");
      assertEquals(1, client.scan(scan -> scan.tableName("old")).count());
    }
  }

  /** Leaves a file in the temporary folder of the example bundle, as its driver might. */
  private static Path plantTemporaryFile(Path data) throws Exception {
    try (Stream<Path> bundles = Files.list(data.resolve("cache/framework"))) {
      for (Path bundle : bundles.filter(Files::isDirectory).toList()) {
        Path info = bundle.resolve("bundle.info");
        if (Files.exists(info) && Files.readString(info).contains("example")) {
          Path folder = Files.createDirectories(bundle.resolve("data/tmp/native"));
          return Files.createFile(folder.resolve("library.so"));
        }
      }
    }
    throw new AssertionError("the bundle is not in the framework's cache");
  }

  private static void assertHasSampleCities(CitiesTable cities) throws Exception {
    List<Place> places = Places.sample();
    places.stream()
        .collect(Collectors.groupingBy(Place::country, Collectors.counting()))
        .forEach((country, count) -> assertEquals(count, cities.count(country), country));
    String name = places.get(0).name();
    assertEquals(
        places.stream().filter(place -> place.name().equals(name)).count(),
        cities.findByName(name, 100).size(),
        name);
  }
}
