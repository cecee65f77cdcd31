package io.stillpoint.sqlite;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.api.backend.BackendProperties;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsParserTest {
  private static Settings settings(Map<String, ?> values) {
    return Settings.parse(Settings.SCHEMA.read(values), Path.of("/server"));
  }

  @Test
  void appliesDefaults() {
    assertEquals(
        Settings.file("local", Path.of("/data/local.db")),
        settings(Map.of("instance", "local", "path", "/data/local.db")));
    assertEquals(
        new Settings("m", null, Duration.ZERO, 1, 8, 4),
        settings(
            Map.of("instance", "m", "memory", "true", "controlPlaneDelay", "0", "concurrency", 1)));
  }

  @Test
  void resolvesRelativePathAgainstDataFolder() {
    assertEquals(
        Settings.file("local", Path.of("/server/data/local.db")),
        settings(Map.of("instance", "local", "path", "data/local.db")));
    assertEquals(
        "path=local.db: use an absolute path, since this server has no data folder",
        assertThrows(
                IllegalArgumentException.class,
                () ->
                    Settings.parse(
                        Settings.SCHEMA.read(Map.of("instance", "i", "path", "local.db")), null))
            .getMessage());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "instance|a b|instance='a b': use 1 to 64 letters, digits, '-' and '_'",
        "memory|yes|memory=yes: use true or false",
        "memory|true|instance 'i': give either path=FILE or memory=true, not both",
        "path|''|instance 'i': give either path=FILE or memory=true, not neither",
        "controlPlaneDelay|fast|controlPlaneDelay=fast: use a whole number from 0 to 3600000 (milliseconds)",
        "controlPlaneDelay|-1|controlPlaneDelay=-1: use a whole number from 0 to 3600000 (milliseconds)",
        "concurrency|0|concurrency=0: use a whole number from 1 to 1024",
        "concurrency|99999999999|concurrency=99999999999: use a whole number from 1 to 1024",
        "readers|65|readers=65: use a whole number from 1 to 64",
      })
  void rejectsInvalidValue(String key, String value, String message) {
    Map<String, Object> configuration = new HashMap<>(Map.of("instance", "i", "path", "t.db"));
    configuration.put(key, value);
    assertEquals(
        message,
        assertThrows(IllegalArgumentException.class, () -> settings(configuration)).getMessage());
  }

  @ParameterizedTest
  @Tag("OPS-5")
  @ValueSource(
      strings = {
        ":memory:",
        "file::memory:?cache=shared",
        "file:a?mode=memory",
        "jdbc:sqlite::memory:"
      })
  void doesNotTakeSpecialNameForFile(String path) {
    assertEquals(
        "path="
            + path
            + ": use a plain file path, or replace path with memory=true for an in-memory database",
        assertThrows(
                IllegalArgumentException.class,
                () -> settings(Map.of("instance", "i", "path", path)))
            .getMessage());
  }

  @Test
  @Tag("SNAP-8")
  void publishesSlotsApartFromPermits() {
    Map<String, ?> properties =
        settings(Map.of("instance", "i", "memory", "true", "slots", "1")).serviceProperties();
    assertEquals(1, properties.get(BackendProperties.SLOTS));
    assertEquals(4, properties.get(BackendProperties.PERMITS));
  }

  @Test
  @Tag("SNAP-8")
  void refusesMoreSlotsThanHalfOfPool() {
    assertEquals(4, settings(Map.of("instance", "i", "memory", "true", "slots", "4")).slots());
    assertEquals(
        "slots=5: use at most 4 with readers=8, or raise readers."
            + " Long operations may take only half of the connections",
        assertThrows(
                IllegalArgumentException.class,
                () -> settings(Map.of("instance", "i", "memory", "true", "slots", "5")))
            .getMessage());
  }
}
