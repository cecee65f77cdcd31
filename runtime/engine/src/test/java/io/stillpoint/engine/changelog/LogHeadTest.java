package io.stillpoint.engine.changelog;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.format.table.StreamDefinition;
import io.stillpoint.format.table.TableTags;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("DDB-6")
class LogHeadTest {
  private static final long STREAM = 1;
  private static final LogHead.Span CLOSED = new LogHead.Span(2, 5);
  private static final LogHead EMPTY = LogHead.decode(null);
  private static final LogHead HEAD =
      new LogHead(
          0, 9, 0, 0, 0, 0, Map.of(STREAM, CLOSED), Map.of(), EMPTY.key(), EMPTY.expectation());

  @Test
  void keepsEndOfDisabledStream() {
    assertEquals(CLOSED, HEAD.span(stream(Instant.EPOCH)));
  }

  @Test
  void reopensStreamThatRollbackHasEnabled() {
    assertEquals(new LogHead.Span(CLOSED.start(), Long.MAX_VALUE), HEAD.span(stream(null)));
  }

  private static StreamDefinition stream(Instant disabledAt) {
    return new StreamDefinition(
        STREAM, StreamDefinition.ViewType.KEYS_ONLY, disabledAt, 1, TableTags.NONE, null);
  }
}
