package io.stillpoint.engine.table.swap;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.engine.testing.TestBackend;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Continues the segments of a parallel Scan after a swap, and after the swap back. */
@Tag("DDB-3")
@Tag("RT-5")
class SegmentSwapTest {
  private static final String TABLE = "Music";
  private static final Pattern LAST_KEY = Pattern.compile(",'LastEvaluatedKey':(\\{.*})}$");
  private static final Pattern NUMBER = Pattern.compile("'r':\\{'N':'(\\d+)'}");

  /** The options of each unfinished segment's next request. */
  private List<String> requests;

  private final List<Integer> found = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(strings = {"'TotalSegments':5", "'IndexName':'byG','TotalSegments':5"})
  void returnsEachItemOnce(String options) {
    try (TestBackend home = TestBackend.inMemory();
        TestBackend left = TestBackend.inMemory();
        TestBackend right = TestBackend.inMemory();
        SwapServer server =
            new SwapServer(Map.of("local", home, "left", left, "right", right), (t, step) -> {})) {
      server.createWithItems(TABLE);
      start(options);
      readOnePageOfEach(server);
      server.swap(TABLE, "right");
      server.awaitSettled(TABLE);
      assertEquals("right", server.servedBy(TABLE));
      readOnePageOfEach(server);
      // The old copy already has a segment index, which must follow the swap's own writes.
      server.put(TABLE, SwapServer.ITEMS, "new");
      server.swaps.back(SwapServer.ACCOUNT, List.of(TABLE));
      server.awaitSettled(TABLE);
      assertEquals("left", server.servedBy(TABLE));
      // A running scan may already have passed the new item.
      assertEquals(numbers(SwapServer.ITEMS), finish(server).subList(0, SwapServer.ITEMS));
      start(options);
      assertEquals(numbers(SwapServer.ITEMS + 1), finish(server), "[DDB-3/segment-swap]");
    }
  }

  private static List<Integer> numbers(int count) {
    return IntStream.range(0, count).boxed().toList();
  }

  private void start(String options) {
    found.clear();
    requests = IntStream.range(0, 5).mapToObj(i -> options + ",'Segment':" + i).toList();
  }

  private List<Integer> finish(SwapServer server) {
    while (!requests.isEmpty()) {
      readOnePageOfEach(server);
    }
    return found.stream().sorted().toList();
  }

  private void readOnePageOfEach(SwapServer server) {
    List<String> next = new ArrayList<>();
    for (String request : requests) {
      String page = server.client.ok("Scan", "{'TableName':'Music','Limit':7," + request + "}");
      Matcher last = LAST_KEY.matcher(page);
      if (last.find()) {
        next.add(request.split(",'Exclusive", 2)[0] + ",'ExclusiveStartKey':" + last.group(1));
      }
      NUMBER
          .matcher(last.replaceFirst(""))
          .results()
          .forEach(match -> found.add(Integer.valueOf(match.group(1))));
    }
    requests = next;
  }
}
