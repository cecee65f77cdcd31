package io.stillpoint.engine.swap;

import io.stillpoint.tck.process.WorkerProcess;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * A process that serves a table, swaps it while two threads write to it, and ends itself by kill -9
 * at a step. It prints each write once that was acknowledged: {@code key number}.
 */
final class KilledServer {
  static final String TABLE = "Music";
  static final Duration LEASE = Duration.ofSeconds(3);

  /** Keys that each of the threads writes in turn. */
  static final int KEYS = 10;

  private static final int THREADS = 2;

  /** Acknowledged writes before the swap begins. */
  private static final int BEFORE = 20;

  private final SwapServer server;
  private final CountDownLatch begun = new CountDownLatch(BEFORE);
  private final FileOutputStream out = new FileOutputStream(FileDescriptor.out);

  private KilledServer(Places places, SwapStep last) {
    server = new SwapServer(places.open(), (table, step) -> killAt(last, step), LEASE);
  }

  /** The words of {@link Places}, then the step. */
  public static void main(String... words) throws Exception {
    SwapStep last = SwapStep.valueOf(words[words.length - 1]);
    new KilledServer(Places.of(Arrays.copyOf(words, words.length - 1)), last).run(last);
  }

  private static void killAt(SwapStep last, SwapStep step) {
    if (step == last) {
      try {
        WorkerProcess.signal(ProcessHandle.current().pid(), "KILL");
        new CountDownLatch(1).await();
      } catch (Exception e) {
        throw new AssertionError("not killed", e);
      }
    }
  }

  private void run(SwapStep last) throws Exception {
    server.fill(TABLE);
    for (int i = 0; i < THREADS; i++) {
      int first = i * KEYS;
      Thread writer = new Thread(() -> write(first), "writer-" + i);
      writer.setDaemon(true);
      writer.start();
    }
    begun.await();
    server.swaps.begin(SwapServer.ACCOUNT, List.of(TABLE), "right", false);
    if (last.compareTo(SwapStep.RECORDED) > 0) {
      server.awaitState(TABLE, "CUT_OVER");
      server.swaps.finish(SwapServer.ACCOUNT, List.of(TABLE));
    }
    // The end comes from the step, or from who waits for it in vain.
    boolean never = new CountDownLatch(1).await(2, TimeUnit.MINUTES);
    System.exit(never ? 0 : 1);
  }

  private void write(int first) {
    for (int number = 0; ; number++) {
      int key = first + number % KEYS;
      server.put(TABLE, key, Integer.toString(number));
      say(key + " " + number + "\n");
      begun.countDown();
    }
  }

  private synchronized void say(String line) {
    try {
      out.write(line.getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new AssertionError("nobody listens", e);
    }
  }
}
