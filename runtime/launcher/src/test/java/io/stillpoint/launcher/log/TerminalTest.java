package io.stillpoint.launcher.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.server.config.Development;
import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

@Tag("OPS-8")
@Timeout(60)
class TerminalTest {
  private static final Duration LONG = Duration.ofSeconds(30);
  private static final Duration SHORT = Duration.ofMillis(100);
  private static final int TOO_MANY = 10;

  private final CountDownLatch unblocked = new CountDownLatch(1);
  private final CountDownLatch writing = new CountDownLatch(1);
  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

  /** Returns a stream that blocks until the test releases it. */
  private PrintStream blockedStream() {
    OutputStream blockedStream =
        new FilterOutputStream(printed) {
          @Override
          public void write(byte[] bytes, int from, int count) throws IOException {
            writing.countDown();
            try {
              unblocked.await();
            } catch (InterruptedException e) {
              throw new InterruptedIOException();
            }
            out.write(bytes, from, count);
          }
        };
    return new PrintStream(blockedStream, true, StandardCharsets.UTF_8);
  }

  private List<String> lines() {
    return printed.toString(StandardCharsets.UTF_8).lines().toList();
  }

  @Test
  void printsEveryLineOfALongStart(@TempDir Path folder) throws Exception {
    PrintStream stream = new PrintStream(printed, true, StandardCharsets.UTF_8);
    Terminal terminal = new Terminal(stream, stream);
    ServerLog log = ServerLog.start(folder, terminal, true);
    Logger logger = LoggerFactory.getLogger("com.example");
    for (int i = 0; i < TerminalAppender.MAX_BUFFERED; i++) {
      logger.info("line {}", i);
    }
    logger.warn("the last");
    log.openTerminal();
    terminal.flush(LONG);
    log.stop();

    assertEquals(TerminalAppender.MAX_BUFFERED + 1, lines().size());
    assertTrue(lines().get(TerminalAppender.MAX_BUFFERED).contains("the last"));
  }

  @Test
  void printsRoutineLinesToStandardOutputOnRequest(@TempDir Path folder) {
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    Terminal terminal =
        new Terminal(
            new PrintStream(printed, true, StandardCharsets.UTF_8),
            new PrintStream(errors, true, StandardCharsets.UTF_8),
            Map.of("STILLPOINT_ROUTINE_TO_STDOUT", "true"));
    ServerLog log = ServerLog.start(folder, terminal, false);
    LoggerFactory.getLogger(Development.REJECTION_LOGGER).warn("a bad request");
    LoggerFactory.getLogger("com.example").warn("a fault");
    log.openTerminal();
    terminal.flush(LONG);
    log.stop();

    assertLinesMatch(List.of(".* a bad request"), lines());
    assertLinesMatch(
        List.of(".* a fault"), errors.toString(StandardCharsets.UTF_8).lines().toList());
  }

  @Test
  void logsWithoutWaitingForBlockedTerminal(@TempDir Path folder) throws Exception {
    PrintStream stream = blockedStream();
    Terminal terminal = new Terminal(stream, stream);
    ServerLog log = ServerLog.start(folder, terminal, false);
    log.openTerminal();
    Logger logger = LoggerFactory.getLogger("com.example");
    logger.warn("the first");
    writing.await();
    assertTimeoutPreemptively(
        LONG,
        () -> {
          for (int i = 0; i < Terminal.MAX_QUEUED + TOO_MANY; i++) {
            logger.warn("line {}", i);
          }
          terminal.flush(SHORT);
          log.stop();
        });

    assertEquals(List.of(), lines());
    unblocked.countDown();
    while (lines().size() < Terminal.MAX_QUEUED + 2) {
      terminal.flush(SHORT);
    }

    assertTrue(lines().get(0).endsWith(" WARN the first"), lines().get(0));
    assertTrue(lines().get(Terminal.MAX_QUEUED).endsWith(" line 999"));
    assertTrue(lines().get(Terminal.MAX_QUEUED + 1).contains(" lines were dropped"));
    assertTrue(
        Files.readString(folder.resolve("stillpoint.log"))
            .contains("line " + (Terminal.MAX_QUEUED + TOO_MANY - 1)),
        "the log file must contain every line");
  }
}
