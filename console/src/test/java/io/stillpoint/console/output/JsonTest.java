package io.stillpoint.console.output;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class JsonTest {
  record Row(String text, OptionalLong items) {}

  record Timing(Optional<Instant> start, Duration pause) {}

  @Test
  void mapsRecordsToObjects() {
    assertEquals(
        "[{\"text\":\"\\\"ü\\n\",\"items\":7},{\"text\":\"\",\"items\":null}]",
        Json.write(
            List.of(new Row("\"ü\n", OptionalLong.of(7)), new Row("", OptionalLong.empty()))));
  }

  @Test
  void writesIsoInstantsAndMillisecondDurations() {
    assertEquals(
        "{\"start\":\"1970-01-01T00:00:00Z\",\"pauseMillis\":1500}",
        Json.write(new Timing(Optional.of(Instant.EPOCH), Duration.ofMillis(1500))));
  }

  @Test
  void rejectsInvalidJson() {
    assertThrows(IllegalArgumentException.class, () -> Json.read("{\"a\":"));
  }
}
