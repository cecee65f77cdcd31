package io.stillpoint.http.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("OPS-5")
class SettingsTest {
  private static Settings of(Map<String, ?> values) {
    return Settings.of(values, key -> null);
  }

  @Test
  void appliesDefaults() {
    assertEquals(8000, of(Map.of()).port());
    assertEquals("127.0.0.1", of(Map.of()).host());
    Limits limits = of(Map.of("maxQueuedBytes", 1)).limits();
    assertEquals(
        new Limits(16_777_216, 4096, 64, 10_000, 1, 10_000, 30_000, 120_000, 30_000, 60_000, 5_000),
        limits);
  }

  @Test
  void parsesStringsAsNumbersAndLists() throws Exception {
    Settings settings =
        of(Map.of("port", " 8123 ", "hosts", "A.example, ::2", "maxQueuedRequests", "7"));
    assertEquals(8123, settings.port());
    assertEquals(Set.of("a.example", "::2"), settings.hosts());
    assertEquals(7, settings.limits().maxQueuedRequests());
  }

  @Test
  void reportsUnknownKeys() {
    assertEquals(
        Optional.empty(),
        Settings.SCHEMA.read(Map.of("port", 1, "service.pid", "p")).unknownKeys());
    String unknown =
        Settings.SCHEMA.read(Map.of("prot", 1, "hosts", "x")).unknownKeys().orElseThrow();
    assertTrue(unknown.startsWith("prot is not known. The keys are body"), unknown);
  }

  @Test
  void frameworkPropertiesOverrideConfiguration() throws Exception {
    Map<String, String> framework =
        Map.of(Settings.PORT_PROPERTY, "9001", Settings.HOST_PROPERTY, "::1");
    Settings settings = Settings.of(Map.of("port", 8000, "host", "127.0.0.1"), framework::get);
    assertEquals(9001, settings.port());
    assertEquals("::1", settings.host());
    IllegalArgumentException error =
        assertThrows(
            IllegalArgumentException.class,
            () -> Settings.of(Map.of(), Map.of(Settings.PORT_PROPERTY, "x")::get));
    assertTrue(error.getMessage().startsWith("port=x: "));
  }

  @ParameterizedTest
  @CsvSource({
    "port,65536,from 0 to 65535",
    "port,-1,from 0 to 65535",
    "port,many,from 0 to 65535",
    "port,'',from 0 to 65535",
    "threads,1000,from 0 to 256",
    "maxBodyBytes,0,whole number",
    "maxConnections,0,whole number",
    "maxPipelinedRequests,0,whole number",
    "maxQueuedRequests,1.5,whole number",
    "maxQueuedBytes,99999999999999999999,whole number",
    "headerTimeoutMillis,0,whole number",
    "bodyTimeoutMillis,0,whole number",
    "idleTimeoutMillis,0,whole number",
    "writeTimeoutMillis,0,whole number",
    "replyTimeoutMillis,0,whole number",
    "stopTimeoutMillis,10001,from 0 to 10000",
    "host,127.0.0.1.example.com,IP address",
    "host,127.0.0.256,IP address",
    "host,'',IP address",
    "corsOrigins,*,wildcard",
    "corsOrigins,https://a.example/,without a path",
    "hosts,http://x,separated by commas",
    "hosts,x:8000,without scheme and port",
    "region,'a b',us-east-1",
  })
  void reportsKeyValueAndAllowedRange(String key, String value, String form) {
    IllegalArgumentException error =
        assertThrows(IllegalArgumentException.class, () -> of(Map.of(key, value)));
    assertTrue(error.getMessage().startsWith(key + "="), error.getMessage());
    assertTrue(error.getMessage().contains(value), error.getMessage());
    assertTrue(error.getMessage().contains(form), error.getMessage());
  }

  @Test
  void rejectsPastedKeyWithoutQuotingIt() {
    Map<String, String> values = Map.of("tlsCertificate", "a.pem", "tlsKey", "-----BEGIN hunter2");
    assertEquals(
        "tlsKey is malformed: use the path of a PEM file",
        assertThrows(IllegalArgumentException.class, () -> of(values)).getMessage());
  }

  @ParameterizedTest
  @Tag("DDB-10")
  @CsvSource({"0.0.0.0", "192.168.1.1", "::", "128.0.0.1", "::ffff:10.0.0.1"})
  void recognizesNonLoopbackHost(String host) throws Exception {
    assertFalse(of(Map.of("host", host)).isLoopback());
  }

  @ParameterizedTest
  @CsvSource({"localhost,127.0.0.1", "LOCALHOST,127.0.0.1", "127.0.0.2,127.0.0.2", "[::1],::1"})
  void normalizesLoopbackNames(String host, String bound) throws Exception {
    assertEquals(bound, of(Map.of("host", host)).host());
  }
}
