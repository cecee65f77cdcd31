package io.stillpoint.engine.admin.impl;

import static io.stillpoint.engine.table.lifecycle.TestEngine.deadline;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.engine.admin.Servers.Summary;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import io.stillpoint.engine.testing.TestBackend;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("OPS-1")
class ServerRowsTest {
  @Test
  void marksSilentServerUnreachableAndForgetsItAfterOneDay() {
    try (TestBackend backend = TestBackend.inMemory();
        TestEngine engine = TestEngine.on(backend)) {
      ServerRows rows = new ServerRows(engine.registry);
      Summary live = server("live", Duration.ZERO);
      for (Summary server :
          List.of(
              server("live", Duration.ofHours(1)),
              live,
              server("silent", Duration.ofHours(23)),
              server("gone", Duration.ofHours(25)),
              server("self", Duration.ZERO))) {
        rows.put(server, deadline());
      }
      List<Summary> others = rows.listExcept("self", deadline());
      assertEquals(
          List.of("WARNING", "UNREACHABLE"), others.stream().map(Summary::health).toList());
      assertEquals(live, others.get(0));
      assertEquals(
          Optional.empty(), backend.coordination().keyValues().get("server", "gone", deadline()));
    }
  }

  private static Summary server(String id, Duration silence) {
    Instant contact = Instant.ofEpochMilli(System.currentTimeMillis()).minus(silence);
    return new Summary(
        id,
        "host",
        "",
        "1.0",
        Map.of("a", "1", "b", "2"),
        "WARNING",
        List.of("disk: full"),
        List.of(),
        contact,
        false);
  }
}
