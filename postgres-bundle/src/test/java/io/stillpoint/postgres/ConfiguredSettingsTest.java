package io.stillpoint.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.support.config.InstanceConfiguration;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Configuration as files have it, where every value is text. */
@Tag("OPS-5")
class ConfiguredSettingsTest {
  private static Settings settings(Map<String, ?> values) {
    return ConfiguredSettings.of(new InstanceConfiguration(values), Path.of("server"));
  }

  private static final Map<String, String> LEAST =
      Map.of("instance", "pg", "database", "tables", "user", "stillpoint");

  private static Settings with(String key, String value) {
    Map<String, String> values = new HashMap<>(LEAST);
    values.put(key, value);
    return settings(values);
  }

  @Test
  void whatIsLeftOutHasADefault() {
    Settings settings = settings(LEAST);
    assertEquals("localhost", settings.address().host());
    assertEquals(5432, settings.address().port());
    assertEquals("stillpoint", settings.address().schema());
    assertEquals(10, settings.connections());
    assertEquals(Duration.ofMillis(250), settings.controlPlaneDelay());
    assertEquals(64, settings.concurrency());
    assertNull(settings.catalog());
  }

  @Test
  void aCatalogOfItsOwnIsReachedAsTheDataWhereItIsNotSaidOtherwise() {
    Settings settings = with("catalogDatabase", "catalog");
    assertEquals("catalog", settings.catalog().database());
    assertEquals("localhost", settings.catalog().host());
    assertEquals(5432, settings.catalog().port());
    assertEquals("stillpoint", settings.catalog().user());
    assertEquals(10, settings.catalogConnections());
  }

  @ParameterizedTest
  @CsvSource({
    "instance, a b",
    "port, 0",
    "port, many",
    "host, a/b",
    "database, ''",
    "user, ''",
    "schema, Upper",
    "schema, a;b",
    "sslMode, maybe",
    "connections, 1",
    "catalogConnections, 1",
    "catalogDatabase, tables",
    "controlPlaneDelay, -1",
    "concurrency, 0"
  })
  void aBadValueIsRefusedByItsKey(String key, String value) {
    IllegalArgumentException refusal =
        assertThrows(IllegalArgumentException.class, () -> with(key, value));
    assertTrue(refusal.getMessage().startsWith(key), refusal.getMessage());
  }

  /** It may be a password: whoever reads the log need not learn it. */
  @Test
  void aPasswordItselfIsRefusedAndNotRepeated() {
    IllegalArgumentException refusal =
        assertThrows(IllegalArgumentException.class, () -> with("password", "hunter2"));
    assertFalse(refusal.getMessage().contains("hunter2"), refusal.getMessage());
    assertTrue(refusal.getMessage().contains("file:PATH"), refusal.getMessage());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "postgres://stillpoint:hunter2@db.example.org/tables",
        "stillpoint:hunter2@db.example.org",
        "db.example.org:5432"
      })
  void aWholeAddressIsNoHostAndNotRepeated(String host) {
    IllegalArgumentException refusal =
        assertThrows(IllegalArgumentException.class, () -> with("host", host));
    assertFalse(refusal.getMessage().contains("example"), refusal.getMessage());
  }

  @ParameterizedTest
  @ValueSource(strings = {"db.example.org", "10.0.0.1", "::1", "fe80::1%eth0", "db_1"})
  void aHostIsANameOrAnAddress(String host) {
    assertEquals(host, with("host", host).address().host());
  }

  @Test
  void aReferenceIsShownAndNotResolved() {
    assertTrue(with("password", "file:/no/such/file").toString().contains("file:/no/such/file"));
  }
}
