package io.stillpoint.bench.load;

import io.stillpoint.support.concurrent.Threads;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongFunction;

/** Sends PutItem requests at a fixed rate until closed, and tracks the maximum latency. */
public final class PacedPuts implements AutoCloseable {
  private static final int THREADS = 8;

  private final URI server;
  private final LongFunction<String> requests;
  private final long intervalNanos;
  private final long startNanos = System.nanoTime();
  private final AtomicLong nextPut = new AtomicLong();
  private final AtomicLong maxLatencyNanos = new AtomicLong();
  private final AtomicReference<Exception> failure = new AtomicReference<>();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean closed;

  /** Starts the client threads, which spread their puts over the given number of partitions. */
  public PacedPuts(URI server, int partitions, int perSecond) {
    this(
        server,
        THREADS,
        perSecond,
        number ->
            BenchTable.putRequest(
                (int) (number * 7919 % partitions), (int) (number % BenchTable.PER_PARTITION)));
  }

  /** Starts client threads that build each request from its number, just before they send it. */
  public PacedPuts(URI server, int connections, int perSecond, LongFunction<String> requests) {
    this.server = server;
    this.requests = requests;
    intervalNanos = TimeUnit.SECONDS.toNanos(1) / perSecond;
    for (int i = 0; i < connections; i++) {
      threads.add(Threads.start("puts-" + i, this::run));
    }
  }

  private void run() {
    try (PutConnection connection = new PutConnection(server)) {
      while (!closed) {
        long number = nextPut.getAndIncrement();
        long due = startNanos + number * intervalNanos;
        for (long remaining = due - System.nanoTime();
            remaining > 0;
            remaining = due - System.nanoTime()) {
          LockSupport.parkNanos(remaining);
        }
        long sent = System.nanoTime();
        connection.put(requests.apply(number));
        maxLatencyNanos.accumulateAndGet(System.nanoTime() - sent, Math::max);
      }
    } catch (IOException e) {
      failure.compareAndSet(null, e);
    }
  }

  /** Returns the maximum latency since the previous call, and resets it. */
  public long takeMaxLatencyMillis() {
    return TimeUnit.NANOSECONDS.toMillis(maxLatencyNanos.getAndSet(0));
  }

  /** Returns the average number of puts per second since the start. */
  public double rate() {
    return nextPut.get() * 1e9 / (System.nanoTime() - startNanos);
  }

  /** Rethrows the first failure of a put, if there was one. */
  public void throwIfFailed() throws IOException {
    if (failure.get() != null) {
      throw new IOException("PutItem failed: " + failure.get().getMessage(), failure.get());
    }
  }

  @Override
  public void close() {
    closed = true;
    try {
      for (Thread thread : threads) {
        thread.join();
      }
    } catch (InterruptedException e) {
      // Each thread still exits after its current request.
      Thread.currentThread().interrupt();
    }
  }
}
