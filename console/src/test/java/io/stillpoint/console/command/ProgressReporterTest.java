package io.stillpoint.console.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Progress;
import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a task completes regardless of what happens to the shell that started it. */
@Tag("OPS-3")
class ProgressReporterTest {
  private final ProgressReporter reporter =
      new ProgressReporter(
          new PrintStream(OutputStream.nullOutputStream()),
          "hint",
          "Working",
          ProgressBar.Unit.ITEMS);

  @Test
  void completesTaskWhenCallerIsInterrupted() throws Exception {
    CountDownLatch started = new CountDownLatch(1);
    CountDownLatch proceed = new CountDownLatch(1);
    FutureTask<Boolean> command =
        new FutureTask<>(() ->
            reporter.run(
                "work",
                () -> {
                  started.countDown();
                  try {
                    return proceed.await(20, TimeUnit.SECONDS);
                  } catch (InterruptedException e) {
                    return false;
                  }
                }));
    Thread caller = new Thread(command, "caller");
    caller.start();
    assertTrue(started.await(20, TimeUnit.SECONDS));
    caller.interrupt();
    proceed.countDown();
    assertTrue(command.get(20, TimeUnit.SECONDS));
  }

  /** A client that pipes its output to a pager stops reading, which blocks the server's writes. */
  @Test
  void completesTaskWhileShellIsBlocked() throws Exception {
    CountDownLatch paused = new CountDownLatch(1);
    CountDownLatch resumed = new CountDownLatch(1);
    CountDownLatch done = new CountDownLatch(1);
    ProgressReporter blockedReporter =
        new ProgressReporter(
            new PrintStream(new BlockingOutputStream(paused, resumed), true),
            "hint",
            "Working",
            ProgressBar.Unit.ITEMS);
    FutureTask<String> command =
        new FutureTask<>(() ->
            blockedReporter.run(
                "work",
                () -> {
                  while (paused.getCount() > 0) {
                    blockedReporter.update(Progress.NONE);
                    Thread.onSpinWait();
                  }
                  blockedReporter.update(Progress.NONE);
                  done.countDown();
                  return "result";
                }));
    new Thread(command, "command").start();
    try {
      assertTrue(done.await(20, TimeUnit.SECONDS), "the task completes while the shell is blocked");
    } finally {
      resumed.countDown();
    }
    assertEquals("result", command.get(20, TimeUnit.SECONDS));
  }

  private static final class BlockingOutputStream extends OutputStream {
    private final CountDownLatch paused;
    private final CountDownLatch resumed;

    BlockingOutputStream(CountDownLatch paused, CountDownLatch resumed) {
      this.paused = paused;
      this.resumed = resumed;
    }

    @Override
    public void write(int b) {
      paused.countDown();
      try {
        assertTrue(resumed.await(60, TimeUnit.SECONDS), "the test resumes the shell");
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  @Test
  void propagatesTaskFailure() {
    AdminException failure = new AdminException("no");
    assertEquals(
        failure,
        assertThrows(
            AdminException.class,
            () ->
                reporter.run(
                    "work",
                    () -> {
                      throw failure;
                    })));
  }

  @Test
  void estimatesRemainingTimeOnlyWhenTotalIsKnown() {
    assertEquals("0% of 10 items", describe(0, 10));
    assertEquals("5 items, 1 item/s", describe(5, 0));
    assertEquals("15 items, 3 items/s", describe(15, 10));
    assertEquals("50% of 10 items, 1 item/s, about 5 s left", describe(5, 10));
  }

  private static String describe(long done, long total) {
    return ProgressBar.describe(
        new Progress(done, total, Duration.ofSeconds(5)), ProgressBar.Unit.ITEMS);
  }
}
