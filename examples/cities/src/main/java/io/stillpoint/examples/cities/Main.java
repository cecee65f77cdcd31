package io.stillpoint.examples.cities;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;

/** Loads places into a table, queries them and compares each result with the input file. */
@Command(name = "examples/cities/run")
public final class Main implements Callable<Integer> {
  private static final String TABLE = "Cities";
  private static final int NEIGHBORS = 6;

  @Option(names = "--endpoint", paramLabel = "URL")
  private String endpoint = "http://127.0.0.1:8000";

  @Option(names = "--file", paramLabel = "cities.json.gz", description = "Default: the sample.")
  private @Nullable Path file;

  private Main() {}

  /**
   * Exits with 0 if all results match, 1 on a mismatch or request failure, and 2 on a usage error.
   */
  public static void main(String[] args) {
    System.exit(new CommandLine(new Main()).execute(args));
  }

  @Override
  public Integer call() throws InterruptedException {
    if (!endpoint.matches("https?://[^/\\s]+/?")) {
      System.err.println("Invalid endpoint " + endpoint + ". Example: http://127.0.0.1:8000");
      return 2;
    }
    List<Place> places;
    try {
      places = file == null ? Places.sample() : Places.of(file);
    } catch (IOException | RuntimeException e) {
      System.err.println(file + " is not a readable gzipped JSON array of places: " + e);
      return 2;
    }
    try (DynamoDbClient client = client(URI.create(endpoint))) {
      return run(new CitiesTable(client, TABLE), places) ? 0 : 1;
    } catch (DynamoDbException e) {
      System.err.println(
          e.awsErrorDetails().errorCode() + ": " + e.awsErrorDetails().errorMessage());
      System.err.println(
          "If the table holds other data, delete it: aws dynamodb delete-table --table-name "
              + TABLE
              + " --endpoint-url "
              + endpoint);
      return 1;
    } catch (SdkClientException e) {
      System.err.println(
          "Cannot reach "
              + endpoint
              + ". Start a server with bin/stillpoint, or pass --endpoint URL.");
      return 1;
    }
  }

  private static DynamoDbClient client(URI endpoint) {
    return DynamoDbClient.builder()
        .endpointOverride(endpoint)
        .region(Region.US_EAST_1)
        .credentialsProvider(
            StaticCredentialsProvider.create(AwsBasicCredentials.create("local", "local")))
        .build();
  }

  private static boolean run(CitiesTable table, List<Place> places) throws InterruptedException {
    table.create();
    long start = System.nanoTime();
    table.load(
        places,
        loaded -> {
          if (loaded % 10_000 < 25) {
            System.out.printf("%,d of %,d places%n", loaded, places.size());
          }
        });
    double seconds = (System.nanoTime() - start) / (double) TimeUnit.SECONDS.toNanos(1);
    System.out.printf(
        "loaded %,d places in %.1f s (%,.0f per second)%n",
        places.size(), seconds, places.size() / seconds);
    boolean queriesMatch = verify(table, places);
    return verifyNearest(table, places) && queriesMatch;
  }

  /** Verifies each country's count, the places of the largest region and the most frequent name. */
  private static boolean verify(CitiesTable table, List<Place> places) {
    boolean matches = true;
    Map<String, Long> countries =
        places.stream().collect(Collectors.groupingBy(Place::country, Collectors.counting()));
    for (Map.Entry<String, Long> country : countries.entrySet()) {
      matches &=
          check(
              "count of " + country.getKey(),
              country.getValue(),
              (long) table.count(country.getKey()));
    }

    Map<List<String>, List<String>> regions =
        places.stream()
            .collect(
                Collectors.groupingBy(
                    place -> List.of(place.country(), place.admin1()),
                    Collectors.mapping(Place::name, Collectors.toList())));
    Map.Entry<List<String>, List<String>> largestRegion = largest(regions);
    List<String> region = largestRegion.getKey();
    matches &=
        check(
            "places in " + region,
            largestRegion.getValue().stream().sorted().toList(),
            table.namesInRegion(region.get(0), region.get(1)).stream().sorted().toList());

    Map<String, List<String>> names =
        places.stream()
            .collect(
                Collectors.groupingBy(
                    Place::name,
                    Collectors.mapping(
                        place -> place.country() + "#" + place.key(), Collectors.toList())));
    Map.Entry<String, List<String>> mostFrequent = largest(names);
    String name = mostFrequent.getKey();
    List<String> found = table.findByName(name, 7);
    matches &= check("distinct places named " + name, found.size(), new HashSet<>(found).size());
    matches &=
        check("places named " + name, new HashSet<>(mostFrequent.getValue()), new HashSet<>(found));
    return matches;
  }

  /** Prints the places nearest to the first one, and checks that no other is nearer. */
  private static boolean verifyNearest(CitiesTable table, List<Place> places) {
    Place center = places.get(0);
    double[] expected =
        places.stream().mapToDouble(center::kilometersTo).sorted().limit(NEIGHBORS).toArray();
    List<CitiesTable.Neighbor> found = table.nearest(center, NEIGHBORS);
    int correct = 0;
    for (int i = 0; i < found.size(); i++) {
      System.out.printf("%7.1f km  %s%n", found.get(i).kilometers(), found.get(i).name());
      // A 32-bit float locates a point to within a meter or so.
      correct +=
          i < expected.length && Math.abs(found.get(i).kilometers() - expected[i]) < 0.005 ? 1 : 0;
    }
    return check("places nearest to " + center.name(), expected.length, correct);
  }

  private static <K, V> Map.Entry<K, List<V>> largest(Map<K, List<V>> groups) {
    return groups.entrySet().stream()
        .max(Map.Entry.comparingByValue((a, b) -> Integer.compare(a.size(), b.size())))
        .orElseThrow();
  }

  private static boolean check(String label, Object expected, Object actual) {
    boolean same = expected.equals(actual);
    String summary =
        expected instanceof java.util.Collection<?> c ? c.size() + " places" : "" + expected;
    System.out.println((same ? "ok      " : "DIFFERS ") + label + ": " + (same ? summary : actual));
    return same;
  }
}
