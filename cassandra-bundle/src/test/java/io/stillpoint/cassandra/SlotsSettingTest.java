package io.stillpoint.cassandra;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.backend.BackendProperties;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("SNAP-8")
class SlotsSettingTest {
  @Test
  void publishesSlotsWithoutPermits() {
    Map<String, ?> file =
        Map.of(
            "instance",
            "c",
            "contactPoints",
            "db",
            "localDatacenter",
            "dc",
            "keyspace",
            "k",
            "slots",
            1);
    Map<String, ?> properties = Settings.parse(Settings.SCHEMA.read(file)).serviceProperties();
    assertEquals(1, properties.get(BackendProperties.SLOTS));
    assertEquals(0, properties.get(BackendProperties.PERMITS));
  }
}
