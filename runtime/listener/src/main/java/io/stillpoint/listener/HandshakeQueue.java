package io.stillpoint.listener;

import java.util.Comparator;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Computes the steps of one listener's TLS handshakes on a fixed number of threads. Thread-safe.
 *
 * <p>While the queue {@linkplain #isFull is full}, the listener accepts no connections. Refusing
 * handshakes instead would favor attackers, who try again at once. Connections that are open
 * already can still add one step each.
 */
final class HandshakeQueue {
  static final int STEPS_PER_THREAD = 32;

  /**
   * The computation for one flight of a client's messages.
   *
   * @param handshakeStart in nanoseconds. The oldest handshake goes first, so that its second step
   *     does not wait behind newer clients
   */
  record Step(long handshakeStart, Runnable work) implements Runnable {
    @Override
    public void run() {
      work.run();
    }
  }

  private static final Comparator<Runnable> OLDEST_FIRST =
      (one, other) -> Long.signum(((Step) one).handshakeStart - ((Step) other).handshakeStart);

  private final ThreadPoolExecutor pool;

  /** Creates a queue whose threads start with the first steps. */
  HandshakeQueue(int threads, ThreadFactory factory) {
    pool =
        new ThreadPoolExecutor(
            threads,
            threads,
            0,
            TimeUnit.SECONDS,
            new PriorityBlockingQueue<>(STEPS_PER_THREAD, OLDEST_FIRST),
            factory,
            new ThreadPoolExecutor.DiscardPolicy());
  }

  void add(Step step) {
    pool.execute(step);
  }

  /** Drops a step, unless it has started. */
  void remove(Step step) {
    pool.remove(step);
  }

  boolean isFull() {
    return pool.getQueue().size() >= STEPS_PER_THREAD * pool.getCorePoolSize();
  }

  /** Drops waiting and later steps. Each thread exits after its current one. */
  void stop() {
    pool.getQueue().clear();
    pool.shutdown();
  }
}
