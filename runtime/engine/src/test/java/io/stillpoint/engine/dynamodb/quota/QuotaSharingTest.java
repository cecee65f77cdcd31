package io.stillpoint.engine.dynamodb.quota;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import io.stillpoint.engine.testing.TestBackend;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulates minutes of writes to a table of 100 units on servers that come and go. */
@Tag("OPS-15")
class QuotaSharingTest {
  private static final int FLOOD = 50;

  private final TestBackend backend = TestBackend.inMemory();
  private final TestEngine engine =
      TestEngine.sharing(
          backend.storage(), backend.coordination(), step -> {}, TestEngine.TAKEOVER_DELAY);
  private TableHandle table;

  @AfterEach
  void stop() {
    engine.close();
    backend.close();
  }

  @Test
  void serversShareTheRateByDemand() {
    engine.create(
        "{'TableName':'Shared','KeySchema':[{'AttributeName':'h','KeyType':'HASH'}],'AttributeDefinitions':[{'AttributeName':'h','AttributeType':'S'}],'ProvisionedThroughput':{'ReadCapacityUnits':1,'WriteCapacityUnits':100}}"
            .replace('\'', '"'));
    engine.awaitStatus("Shared", "ACTIVE");
    table = engine.open("Shared");
    SettingsSource settings = new SettingsSource(Map.of("enforceCapacity", "true"));
    Quotas first =
        new Quotas(engine.backends.clock(), engine.deployment.metadata, settings, engine.tables);
    Quotas second =
        new Quotas(engine.backends.clock(), engine.deployment.metadata, settings, engine.tables);

    long start = engine.clock.nanoTime();
    int burst = write(first, 100_000);
    assertEquals(30_000, burst, 2 + (engine.clock.nanoTime() - start) / 1e7, "five minutes");
    assertRate("alone", 0, Map.of(first, FLOOD));
    assertRate("a second server brings no burst", 1, Map.of(first, FLOOD, second, FLOOD));
    assertRate("uneven load", 0, Map.of(first, FLOOD, second, 1));
    assertRate("the second is idle", 3, Map.of(first, FLOOD, second, 0));
    assertRate("the first has died", 12, Map.of(second, FLOOD));
  }

  /** Checks the total rate while each server gets its number of writes every 100 ms. */
  private void assertRate(String phase, int settlingSeconds, Map<Quotas, Integer> load) {
    simulate(settlingSeconds, load);
    long start = engine.clock.nanoTime();
    int admitted = simulate(20, load);
    assertEquals(100, admitted / ((engine.clock.nanoTime() - start) / 1e9), 10, phase);
  }

  private int simulate(int seconds, Map<Quotas, Integer> load) {
    int admitted = 0;
    for (int step = 1; step <= 10 * seconds; step++) {
      engine.clock.advance(Duration.ofMillis(100));
      for (Map.Entry<Quotas, Integer> server : load.entrySet()) {
        admitted += write(server.getKey(), server.getValue());
        if (step % 10 == 0) {
          server.getKey().rebalance();
        }
      }
    }
    return admitted;
  }

  private int write(Quotas server, int attempts) {
    int admitted = 0;
    while (admitted < attempts && server.check(table, null, true) == null) {
      server.take(table.definition(), null, true, 2);
      admitted++;
    }
    return admitted;
  }
}
