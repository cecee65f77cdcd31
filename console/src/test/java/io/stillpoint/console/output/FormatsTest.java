package io.stillpoint.console.output;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class FormatsTest {
  @Test
  void scalesSizes() {
    assertEquals("1023 B", Formats.bytes(1023));
    assertEquals("1.0 KiB", Formats.bytes(1024));
    assertEquals("64.0 MiB", Formats.bytes(64 << 20));
    assertEquals("8.0 EiB", Formats.bytes(Long.MAX_VALUE));
  }

  @Test
  void scalesDurations() {
    assertEquals("999 ms", Formats.duration(Duration.ofMillis(999)));
    assertEquals("1 s", Formats.duration(Duration.ofSeconds(1)));
    assertEquals("59.9 s", Formats.duration(Duration.ofMillis(59_999)));
    assertEquals("1 min 5 s", Formats.duration(Duration.ofSeconds(65)));
    assertEquals("2 h 5 min", Formats.duration(Duration.ofMinutes(125)));
  }

  @Test
  void abbreviatesLongNameLists() {
    assertEquals("none", Formats.names(List.of()));
    assertEquals("a, ".repeat(9) + "a and 2 more", Formats.names(Collections.nCopies(12, "a")));
  }
}
