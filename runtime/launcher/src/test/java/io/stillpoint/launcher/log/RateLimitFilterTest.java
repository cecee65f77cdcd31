package io.stillpoint.launcher.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

@Tag("RT-6")
class RateLimitFilterTest {
  private final LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
  private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
  private long now = Long.MAX_VALUE;

  @BeforeEach
  void listen() {
    // Another test in this JVM may have set up the server's logs.
    context.resetTurboFilterList();
    context.getLogger("stillpoint.audit").setAdditive(true);
    context.addTurboFilter(new RateLimitFilter(() -> now));
    lines.start();
    context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(lines);
  }

  @AfterEach
  void detach() {
    context.resetTurboFilterList();
    context.getLogger(Logger.ROOT_LOGGER_NAME).detachAppender(lines);
  }

  private static void flood(String logger, int times) {
    for (int i = 0; i < times; i++) {
      LoggerFactory.getLogger(logger).warn("line {}", i);
    }
  }

  private long logged(String source) {
    return lines.list.stream().filter(line -> line.getLoggerName().startsWith(source)).count();
  }

  @Test
  void dropsExcessLinesPerSource() {
    flood("com.example.tables.Store", RateLimitFilter.MAX_LINES);
    flood("com.example.tables.deep.Other", 500);
    flood("com.example.quiet", 10);
    flood("stillpoint.audit", 10);
    assertEquals(RateLimitFilter.MAX_LINES, logged("com.example.tables"));
    assertEquals(10, logged("com.example.quiet"));
    assertEquals(10, logged("stillpoint.audit"));
    assertEquals(
        "com.example.tables logged more than 2000 lines in 10 s; dropping its output "
            + "for the rest of that interval.",
        lines.list.stream()
            .filter(line -> line.getLoggerName().equals("stillpoint.log"))
            .map(ILoggingEvent::getFormattedMessage)
            .reduce("", String::concat));
    now += RateLimitFilter.WINDOW_NANOS + 1;
    flood("com.example.tables.Store", 10);
    assertEquals(RateLimitFilter.MAX_LINES + 10, logged("com.example.tables"));
  }
}
