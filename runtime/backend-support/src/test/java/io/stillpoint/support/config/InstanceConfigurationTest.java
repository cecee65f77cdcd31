package io.stillpoint.support.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("OPS-5")
class InstanceConfigurationTest {
  @Test
  void parsesValuesAndAppliesDefaults() {
    InstanceConfiguration values =
        new InstanceConfiguration(Map.of("host", " db ", "port", "5433", "memory", "true"));
    assertEquals("db", values.text("host", "localhost"));
    assertEquals(5433, values.number("port", 5432));
    assertTrue(values.flag("memory"));
    assertEquals("unset", values.text("user", "unset"));
    assertEquals(7, values.number("connections", 7));
  }

  @Test
  void requiresInstanceName() {
    assertEquals("one", new InstanceConfiguration(Map.of("instance", " one")).instance());
    assertEquals(
        "instance='': use 1 to 64 letters, digits, '-' and '_'",
        assertThrows(
                IllegalArgumentException.class,
                () -> new InstanceConfiguration(Map.of("url", "x")).instance())
            .getMessage());
  }

  @Test
  void namesKeyOfMalformedValue() {
    InstanceConfiguration values =
        new InstanceConfiguration(Map.of("port", "high", "memory", "yes"));
    assertEquals(
        "port=high: use a whole number",
        assertThrows(IllegalArgumentException.class, () -> values.number("port", 1)).getMessage());
    assertEquals(
        "memory=yes: use true or false",
        assertThrows(IllegalArgumentException.class, () -> values.flag("memory")).getMessage());
  }

  @Test
  void reportsUnreadKeysExceptFrameworkKeys() {
    InstanceConfiguration values =
        new InstanceConfiguration(
            Map.of("prot", 1, "service.pid", "x", "component.id", 2, "felix.fileinstall.f", "y"));
    assertEquals(1, values.number("port", 1));
    assertEquals(Optional.of("prot is not known. The keys are port."), values.unknownKeys());
    assertEquals(1, values.number("prot", 0));
    assertEquals(Optional.empty(), values.unknownKeys());
  }
}
