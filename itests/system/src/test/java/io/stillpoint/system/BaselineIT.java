package io.stillpoint.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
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
