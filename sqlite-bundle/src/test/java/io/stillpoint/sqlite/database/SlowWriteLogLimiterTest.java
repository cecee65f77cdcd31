package io.stillpoint.sqlite.database;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("LITE-6")
class SlowWriteLogLimiterTest {
  private final AtomicLong clock = new AtomicLong(Long.MAX_VALUE - 1);
  private final SlowWriteLogLimiter limiter = new SlowWriteLogLimiter(clock::get);

  @Test
  void logsOncePerMinuteAndCountsSuppressedMessages() {
    assertEquals(Optional.of("a"), limiter.record("a"));
    clock.addAndGet(Duration.ofSeconds(59).toNanos());
    assertEquals(Optional.empty(), limiter.record("b"));
    assertEquals(Optional.empty(), limiter.record("c"));
    clock.addAndGet(Duration.ofSeconds(1).toNanos());
    assertEquals(Optional.of("d; 2 similar messages suppressed"), limiter.record("d"));
    clock.addAndGet(Duration.ofSeconds(60).toNanos());
    assertEquals(Optional.of("e"), limiter.record("e"));
  }
}
