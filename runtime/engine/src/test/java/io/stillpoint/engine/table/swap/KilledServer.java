package io.stillpoint.engine.table.swap;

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
 * A child process that swaps a table while two threads write to it, and sends itself SIGKILL at a
 * given step. It prints {@code key number} for each acknowledged write.
 */
final class KilledServer {
  static final String TABLE = "Music";
  static final Duration LEASE = Duration.ofSeconds(3);

  /** Number of keys that each writer cycles through. */
  static final int KEYS = 10;

  private static final int THREADS = 2;

  private static final int WRITES_BEFORE_SWAP = 20;

  private final SwapServer server;
  private final CountDownLatch initialWrites = new CountDownLatch(WRITES_BEFORE_SWAP);
  private final FileOutputStream out = new FileOutputStream(FileDescriptor.out);

  private KilledServer(InstanceLocations locations, SwapStep last) {
    server = new SwapServer(locations.open(), (table, step) -> killAt(last, step), LEASE);
  }

  /** Takes the arguments of {@link InstanceLocations}, followed by the step name. */
  public static void main(String... args) throws Exception {
    SwapStep last = SwapStep.valueOf(args[args.length - 1]);
    new KilledServer(InstanceLocations.of(Arrays.copyOf(args, args.length - 1)), last).run(last);
  }

  static <S extends Enum<S>> void killAt(S last, S step) {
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
    server.createWithItems(TABLE);
    for (int i = 0; i < THREADS; i++) {
      int first = i * KEYS;
      Thread writer = new Thread(() -> write(first), "writer-" + i);
      writer.setDaemon(true);
      writer.start();
    }
    initialWrites.await();
    server.swaps.begin(SwapServer.ACCOUNT, List.of(TABLE), "right", false);
    if (last.compareTo(SwapStep.RECORDED) > 0) {
      server.awaitState(TABLE, "CUT_OVER");
      server.swaps.finish(SwapServer.ACCOUNT, List.of(TABLE));
    }
    // Wait to be killed, either at the step or by the parent process.
    boolean never = new CountDownLatch(1).await(2, TimeUnit.MINUTES);
    System.exit(never ? 0 : 1);
  }

  private void write(int first) {
    for (int number = 0; ; number++) {
      int key = first + number % KEYS;
      server.put(TABLE, key, Integer.toString(number));
      print(key + " " + number + "\n");
      initialWrites.countDown();
    }
  }

  private synchronized void print(String line) {
    try {
      out.write(line.getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new AssertionError("cannot write to the parent process", e);
    }
  }
}
