package io.stillpoint.engine.dynamodb.quota;

import static io.stillpoint.engine.codec.Golden.assertSameBytes;

import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("RT-12")
class DemandGoldenTest {

  @Test
  void demandReports() {
    var reports =
        new TreeMap<>(
            Map.of("a/read", new RateLimit.Report(12.5, 0.25), "b", new RateLimit.Report(1e7, -1)));
    assertSameBytes("demand.json", reports, DemandExchange.CODEC);
  }
}
