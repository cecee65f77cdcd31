package io.stillpoint.engine.dynamodb.usage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("OPS-16")
class CounterSetTest {
  @Test
  void boundsSeriesButRanksEverything() {
    CounterSet tables = new CounterSet();
    for (int i = 1; i <= 1000; i++) {
      tables.get("a", "t" + i).addRequest(0, i * 1000L);
    }
    assertEquals(CounterSet.MAX_SERIES + 1, tables.series().size());
    assertEquals(
        1000,
        tables.series().values().stream()
            .mapToDouble(each -> each.traffic("", "", 1).requestsPerSecond())
            .sum());
    assertEquals("t1000", tables.traffic(1).get(0).name());
    tables.rotate();
    assertEquals(CounterSet.MAX_SERIES + 1, tables.series().size());
    assertTrue(tables.series().containsKey(new CounterSet.Name("a", "t1000")), "the busiest");

    for (int rotation = 0; rotation < 365; rotation++) {
      tables.get("a", "t1000").addRequest(0, 0);
      tables.rotate();
    }
    assertEquals(
        Set.of("t1000", "(other)"),
        tables.series().keySet().stream().map(CounterSet.Name::name).collect(Collectors.toSet()));
  }
}
