package io.stillpoint.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.examples.cities.CitiesTable;
import io.stillpoint.examples.cities.Place;
import io.stillpoint.examples.cities.Places;
import io.stillpoint.system.kill.ServerProcess;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/**
 * Checks that the baseline databases, written by earlier versions, can still be read and written.
 */
@Tag("RT-12")
class BaselineIT {
  private static final Path BASELINE =
      Path.of(System.getProperty("stillpoint.root")).resolve("itests/baseline");

  @Test
  void opensEveryBaselineDatabase(@TempDir Path folder) throws Exception {
    List<Path> baselines;
    try (Stream<Path> versions = Files.list(BASELINE)) {
      baselines =
          versions
              .map(version -> version.resolve("local.db.gz"))
              .filter(Files::exists)
              .sorted()
              .toList();
    }
    assertTrue(!baselines.isEmpty(), "no version in " + BASELINE);
    for (Path file : baselines) {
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
    Path jar = BASELINE.resolve("0.1/example-backend.jar");
    Files.copy(jar, Files.createDirectories(data.resolve("deploy")).resolve("example.jar"));
    Map<String, List<String>> files =
        Map.of(
            "io.stillpoint.sqlite-local.cfg", List.of("instance=local", "path=data/local.db"),
            "io.stillpoint.vendor-old.cfg", List.of("instance=old"),
            "stillpoint.cfg", List.of("home=local", "default=old"));
    try (ServerProcess server = ServerProcess.start(data, files);
        DynamoDbClient client = SharedServer.client(server.endpoint())) {
      server.awaitServing("old");
      assertTrue(server.command("backend:info old --json").contains("\"contract\":\"1.0\""));
      Path temporary = plantTemporaryFile(data);
      server.command("backend:stop memory --discard");
      assertFalse(Files.exists(temporary), "stopping deletes the bundle's temporary files");
      server.command("backend:uninstall memory");
      server.command("backend:install " + jar);
      TestTable.withHashKey(client, "old").put(Map.of("pk", TestTable.s("a")));
      server.command("backend:swap old --to local");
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
