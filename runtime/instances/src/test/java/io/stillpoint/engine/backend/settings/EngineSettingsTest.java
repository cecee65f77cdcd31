package io.stillpoint.engine.backend.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
            () -> EngineSettings.of(Map.of("home", "not a name", "streamShards", 11)));
    assertEquals(
        "home='not a name': use 1 to 64 letters, digits, '-' and '_'."
            + " streamShards=11: use a whole number from 1 to 10",
        error.getMessage());

    SettingsSource source = new SettingsSource(Map.of("home", "pg"));
    source.modified(Map.of("home", "not a name"));
    assertEquals("pg", source.current().home());
    source.modified(Map.of("home", "other"));
    assertEquals("other", source.current().home());
  }

  /** An unset environment variable yields an empty value, which must not select the default. */
  @ParameterizedTest
  @ValueSource(
      strings = {"home", "default", "trust", "auditData", "group.a", "account.*.maxTables"})
  void rejectsEmptyValue(String key) {
    assertThrows(IllegalArgumentException.class, () -> EngineSettings.of(Map.of(key, "")));
  }

  @Test
  void rejectsInvalidPatternInKey() {
    assertThrows(
        IllegalArgumentException.class, () -> EngineSettings.of(Map.of("place.a/b", "pg")));
  }

  @Test
  void listsUnknownKeys() {
    Map<String, ?> configuration =
        Map.of(
            "hoem", "pg",
            "plaec.logs-*", "cold",
            "account.1.maxTables", "5",
            "home", "pg",
            "trust.sha256", "ab",
            "place.logs-*", "cold",
            "service.pid", "stillpoint",
            "osgi.ds.satisfying.condition.target", "(osgi.condition.id=true)",
            "felix.fileinstall.filename", "stillpoint.cfg",
            "component.id", 1L);
    String warning = EngineSettings.SCHEMA.read(configuration).unknownKeys().orElseThrow();
    assertTrue(
        warning.startsWith("account.1.maxTables, hoem, plaec.logs-* are not known."), warning);
  }
}
