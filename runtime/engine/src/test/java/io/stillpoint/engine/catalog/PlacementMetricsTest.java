package io.stillpoint.engine.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import io.stillpoint.engine.testing.TestBackend;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("HA-7")
class PlacementMetricsTest {
  @ParameterizedTest
  @CsvSource({"db, db, true", "db:5432, db:5433, false", "'', '', false"})
  void pairsInstancesWithTheSameHosts(String hostsOfA, String hostsOfB, boolean paired) {
    try (TestBackend home = TestBackend.inMemory();
        TestBackend a = TestBackend.inMemory();
        TestBackend b = TestBackend.inMemory();
        TestEngine engine = TestEngine.on(home)) {
      engine.backends.services().addStorage(a.storage(), properties("a", hostsOfA));
      engine.backends.services().addStorage(b.storage(), properties("b", hostsOfB));
      var source = engine.deployment.get(PlacementMetrics.class);

      assertEquals(
          paired ? List.of(Map.of("backend_instance", "b", "with", "a")) : List.of(),
          source.metrics().stream().map(metric -> metric.labels()).toList());
    }
  }

  private static Map<String, Object> properties(String instance, String hosts) {
    Map<String, Object> properties = TestEngine.properties(instance);
    properties.put(BackendProperties.DATABASE_HOSTS, hosts);
    return properties;
  }
}
