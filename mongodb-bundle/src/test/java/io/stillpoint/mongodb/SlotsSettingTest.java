package io.stillpoint.mongodb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.api.backend.BackendProperties;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("SNAP-8")
class SlotsSettingTest {
  private static Settings parse(String uriOptions, int slots) {
    return Settings.parse(
        Settings.SCHEMA.read(
            Map.of(
                "instance",
                "m",
                "uri",
                "mongodb://db/" + uriOptions,
                "database",
                "d",
                "slots",
                slots)));
  }

  @Test
  void publishesSlotsApartFromPermits() {
    Map<String, ?> properties = parse("", 1).serviceProperties();
    assertEquals(1, properties.get(BackendProperties.SLOTS));
    assertEquals(4, properties.get(BackendProperties.PERMITS));
  }

  @Test
  void refusesMoreSlotsThanHalfOfDriverPool() {
    assertEquals(5, parse("?maxPoolSize=10", 5).slots());
    assertEquals(51, parse("?maxPoolSize=0", 51).slots());
    assertThrows(IllegalArgumentException.class, () -> parse("?maxPoolSize=10", 6));
    assertThrows(IllegalArgumentException.class, () -> parse("", 51));
  }

  @Test
  void lowersDefaultToFitSmallPool() {
    Map<String, ?> file =
        Map.of("instance", "m", "uri", "mongodb://db/?maxPoolSize=5", "database", "d");
    assertEquals(2, Settings.parse(Settings.SCHEMA.read(file)).slots());
  }
}
