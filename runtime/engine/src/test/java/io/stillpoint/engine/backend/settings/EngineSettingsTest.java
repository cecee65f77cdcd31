package io.stillpoint.engine.backend.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the parsing of {@code etc/stillpoint.cfg}. */
@Tag("OPS-5")
class EngineSettingsTest {
  @Test
  void placesTablesByTheMostSpecificPattern() {
    EngineSettings settings =
        EngineSettings.of(
            Map.of(
                "home", "base",
                "default", "big",
                "place.logs-*", "cold",
                "place.logs-hot", "fast",
                "place.*-x", "odd"));
    assertEquals("fast", settings.instanceFor("logs-hot"));
    assertEquals("cold", settings.instanceFor("logs-2026"));
    assertEquals("cold", settings.instanceFor("logs-x"));
    assertEquals("odd", settings.instanceFor("a-x"));
    assertEquals("big", settings.instanceFor("Music"));
  }

  @Test
  void groupsTablesByPatterns() {
    EngineSettings settings = EngineSettings.of(Map.of("group.shop", "Order*, Customers"));
    assertTrue(settings.isInGroup("shop", "Orders"));
    assertTrue(settings.isInGroup("shop", "Customers"));
    assertFalse(settings.isInGroup("shop", "Music"));
    assertTrue(
        assertThrows(IllegalArgumentException.class, () -> settings.isInGroup("shops", "Orders"))
            .getMessage()
            .endsWith("Defined groups: shop."));
    assertThrows(
        IllegalArgumentException.class, () -> EngineSettings.of(Map.of("group.shop", "a/b")));
  }

  @Test
  void placesTablesAtHomeByDefault() {
    assertEquals(EngineSettings.DEFAULT, EngineSettings.of(Map.of()));
    assertEquals("pg", EngineSettings.of(Map.of("home", "pg")).instanceFor("Music"));
  }

  @Test
  void keepsPreviousSettingsOnInvalidValue() {
    IllegalArgumentException error =
        assertThrows(
            IllegalArgumentException.class,
            () -> EngineSettings.of(Map.of("home", "not a name", "place.a/b", "pg")));
    assertEquals(
        "home: 'not a name' is not an instance name; it must match [A-Za-z0-9_-]{1,64}."
            + " place.a/b: 'a/b' is not a table name pattern; use only letters, digits, '_', "
            + "'-', '.' and '*'.",
        error.getMessage());

    SettingsSource source = new SettingsSource(Map.of("home", "pg"));
    source.modified(Map.of("home", "not a name"));
    assertEquals("pg", source.current().home());
    source.modified(Map.of("home", "other"));
    assertEquals("other", source.current().home());
  }

  @Test
  void listsUnknownKeys() {
    assertEquals(
        List.of("hoem", "plaec.logs-*"),
        EngineSettings.unknownKeys(
            Map.of(
                "hoem", "pg",
                "plaec.logs-*", "cold",
                "home", "pg",
                "default", "pg",
                "endpoint", "localhost:8000",
                "place.logs-*", "cold",
                "service.pid", "stillpoint",
                "osgi.ds.satisfying.condition.target", "(osgi.condition.id=true)",
                "felix.fileinstall.filename", "stillpoint.cfg",
                "component.id", 1L)));
  }
}
