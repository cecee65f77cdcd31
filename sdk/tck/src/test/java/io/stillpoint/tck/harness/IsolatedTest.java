package io.stillpoint.tck.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("VEND-4")
class IsolatedTest {
  /** Surefire sets the properties of {@code mvn -D} in this way, after its JVM has started. */
  @Test
  void passesPropertiesThatAreNotOnTheCommandLine() throws Exception {
    String value = "a \"quoted\" \u00e9\nand a second line";
    System.setProperty("vendor.uri", value);
    try {
      assertEquals(value, Isolated.inProcess(Map.of(), () -> System.getProperty("vendor.uri")));
    } finally {
      System.clearProperty("vendor.uri");
    }
  }
}
