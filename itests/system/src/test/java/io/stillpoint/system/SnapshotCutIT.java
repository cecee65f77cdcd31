package io.stillpoint.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.examples.cities.CitiesTable;
import io.stillpoint.examples.cities.Places;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.protocols.jsoncore.JsonNode;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.TransactWriteItem;
import software.amazon.awssdk.services.dynamodb.model.TransactWriteItemsRequest;

/**
 * Checks that an export taken during continuous writes is a consistent cut.
 *
 * <p>Each writer runs numbered transactions that change one of its own items and store the number
 * in its head item. In the export, each writer's items must match its head. If the export contains
 * a write, it must also contain every write acknowledged before that one started.
 */
@Tag("SNAP-1")
@ExtendWith(SharedServer.class)
class SnapshotCutIT {
  private static final int WRITERS = 4;

  /** Fills several pages, so that most are read after further writes. */
  private static final int CITIES = 3_000;

  private static final int PLACES = 24;
  private static final String HEAD = "M-head";

  @TempDir Path folder;
  private final DynamoDbClient client;
  private final ServiceHandle snapshots;
  private final String table = "cities-cut";

  SnapshotCutIT(DynamoDbClient client, FelixServer server) {
    this.client = client;
    snapshots = ServiceHandle.of(server.context(), "io.stillpoint.engine.admin.Snapshots");
  }

  /** The start and acknowledgment times of a write, from {@link System#nanoTime}. */
  private record Interval(long began, long ended) {}

  @Test
  @Timeout(120)
  void exportIsConsistentCutOfConcurrentWrites() throws Exception {
    CitiesTable cities = new CitiesTable(client, table);
    cities.create();
    cities.load(Places.sample().subList(0, CITIES), loaded -> {});
    ExecutorService threads = Executors.newCachedThreadPool();
    AtomicBoolean stop = new AtomicBoolean();
    List<List<Interval>> histories = new ArrayList<>();
    List<Future<?>> writers = new ArrayList<>();
    try {
      for (int w = 0; w < WRITERS; w++) {
        String writer = "writer-" + w;
        List<Interval> history = Collections.synchronizedList(new ArrayList<>());
        histories.add(history);
        writers.add(threads.submit(() -> write(writer, history, stop)));
      }
      List<String> first = export("first.jsonl", histories);
      List<String> second = export("second.jsonl", histories);
      stop.set(true);
      for (Future<?> writer : writers) {
        writer.get(20, TimeUnit.SECONDS);
      }
      assertEquals("", findInconsistency(first, histories));
      assertEquals("", findInconsistency(second, histories));

      // Negative control: a mixture of two exports must be rejected.
      List<String> torn = new ArrayList<>();
      first.stream().filter(line -> line.contains("writer-0")).forEach(torn::add);
      second.stream().filter(line -> !line.contains("writer-0")).forEach(torn::add);
      assertNotEquals("", findInconsistency(torn, histories), "a mixture of two exports");
    } finally {
      stop.set(true);
      threads.shutdownNow();
    }
  }

  /** Runs transactions until stopped. Every third deletes an item; the others put one. */
  private Void write(String writer, List<Interval> history, AtomicBoolean stop) {
    for (int i = 0; !stop.get(); i++) {
      long began = System.nanoTime();
      client.transactWriteItems(request(writer, i));
      history.add(new Interval(began, System.nanoTime()));
    }
    return null;
  }

  private TransactWriteItemsRequest request(String writer, int number) {
    Map<String, AttributeValue> place = key(writer, place(number));
    TransactWriteItem change =
        deletes(number)
            ? TransactWriteItem.builder().delete(d -> d.tableName(table).key(place)).build()
            : put(place, number);
    return TransactWriteItemsRequest.builder()
        .transactItems(change, put(key(writer, HEAD), number))
        .build();
  }

  private TransactWriteItem put(Map<String, AttributeValue> key, int number) {
    Map<String, AttributeValue> item = new TreeMap<>(key);
    item.put("number", AttributeValue.fromN(Integer.toString(number)));
    return TransactWriteItem.builder().put(p -> p.tableName(table).item(item)).build();
  }

  /** Gives each item its own partition, to spread a writer's items across the table. */
  private static Map<String, AttributeValue> key(String writer, String place) {
    return Map.of(
        "country",
        AttributeValue.fromS(place.charAt(0) + "-" + writer),
        "place",
        AttributeValue.fromS(place));
  }

  private static String place(int number) {
    return (char) ('A' + number * 7 % PLACES) + "-place";
  }

  private static boolean deletes(int number) {
    return number % 3 == 2;
  }

  /** Exports slowly enough that each writer writes before, during and after. */
  private List<String> export(String name, List<List<Interval>> histories) throws Exception {
    for (List<Interval> history : histories) {
      int before = history.size();
      Waits.until("each writer makes progress", () -> history.size() > before + 5);
    }
    Path file = folder.resolve(name);
    int before = histories.get(0).size();
    Predicate<Object> shouldContinue =
        Exports.pauseUntil("a writer makes progress", () -> histories.get(0).size() > before + 10);
    Exports.export(snapshots, table, file, CITIES / 2L, shouldContinue);
    int during = histories.get(0).size() - before;
    assertTrue(during > 10, during + " writes of one writer during the export");
    return Files.readAllLines(file);
  }

  /** Returns the first inconsistency in the export, or an empty string if there is none. */
  private static String findInconsistency(List<String> lines, List<List<Interval>> histories) {
    List<Integer> heads = new ArrayList<>();
    for (int w = 0; w < WRITERS; w++) {
      Map<String, Integer> seen = items(lines, "writer-" + w);
      Integer head = seen.remove(HEAD);
      if (head == null) {
        return "writer " + w + " has no head";
      }
      Map<String, Integer> expected = new TreeMap<>();
      for (int number = 0; number <= head; number++) {
        if (deletes(number)) {
          expected.remove(place(number));
        } else {
          expected.put(place(number), number);
        }
      }
      if (!seen.equals(expected)) {
        return "writer " + w + " at " + head + " has " + seen + " instead of " + expected;
      }
      heads.add(head);
    }
    for (int w = 0; w < WRITERS; w++) {
      for (int other = 0; other < WRITERS; other++) {
        int missing = heads.get(other) + 1;
        if (missing < histories.get(other).size()
            && histories.get(other).get(missing).ended()
                < histories.get(w).get(heads.get(w)).began()) {
          return "write "
              + missing
              + " of "
              + other
              + " was acknowledged before write "
              + heads.get(w)
              + " of "
              + w
              + " started, but only the later write was exported";
        }
      }
    }
    return "";
  }

  private static Map<String, Integer> items(List<String> lines, String writer) {
    Map<String, Integer> items = new TreeMap<>();
    for (String line : lines) {
      Map<String, JsonNode> item = JsonNode.parser().parse(line).asObject().get("Item").asObject();
      if (text(item, "country", "S").endsWith(writer)) {
        items.put(text(item, "place", "S"), Integer.valueOf(text(item, "number", "N")));
      }
    }
    return items;
  }

  private static String text(Map<String, JsonNode> item, String name, String type) {
    return item.get(name).asObject().get(type).asString();
  }
}
