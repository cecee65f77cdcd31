package io.stillpoint.bench.load;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.support.concurrent.Threads;
import io.stillpoint.support.concurrent.Wait;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongFunction;
import javax.net.SocketFactory;

/**
 * Sends requests until closed, from clients that each have a thread and a connection.
 *
 * <p>A paced load is an open loop: each request is due at a fixed time, and its latency counts from
 * then, even if no client was free. A pause therefore counts for every request that it held back.
 */
public final class Load implements AutoCloseable {
  private static final Duration FINISH_TIMEOUT = Duration.ofMinutes(2);

  /** What the clients send. */
  public interface Request {
    /**
     * Sends one request, and returns the number of items that it processed.
     *
     * @param client the sender's number, from 0
     * @param number the request's number within the whole load, from 0
     */
    int send(RawConnection connection, int client, long number) throws IOException;
  }

  /** The requests that ended within some time. The latencies are sorted, and include failures. */
  public record Period(double seconds, long items, long failed, List<Long> latencyNanos) {
    public double itemsPerSecond() {
      return items / seconds;
    }

    /** Returns a percentile of the latencies, or the period's length if no request ended in it. */
    public double percentileMillis(int percent) {
      return latencyNanos.isEmpty()
          ? seconds * 1e3
          : latencyNanos.get((int) Math.ceil(latencyNanos.size() * (percent / 100.0)) - 1) / 1e6;
    }

    @Override
    public String toString() {
      return String.format(
          Locale.ROOT,
          "%,.0f items/s, median %.1f ms, p99 %.1f ms, max %.1f ms, %d failed",
          itemsPerSecond(),
          percentileMillis(50),
          percentileMillis(99),
          percentileMillis(100),
          failed);
    }
  }

  private final Request request;

  /** Zero at full speed. */
  private final long intervalNanos;

  private final long startNanos = System.nanoTime();
  private final AtomicLong nextNumber = new AtomicLong();
  private final AtomicLong totalItems = new AtomicLong();
  private final AtomicLong maxLatencyNanos = new AtomicLong();
  private final AtomicReference<Exception> firstFailure = new AtomicReference<>();
  private final List<Thread> threads = new ArrayList<>();

  /** The number of the first request that is not sent. */
  private volatile long endNumber = Long.MAX_VALUE;

  // The current period, guarded by this.
  private long periodStartNanos = startNanos;
  private long items;
  private long failed;
  private List<Long> latencyNanos = new ArrayList<>();

  private Load(
      URI server, SocketFactory sockets, int clients, long intervalNanos, Request request) {
    this.request = request;
    this.intervalNanos = intervalNanos;
    for (int i = 0; i < clients; i++) {
      int client = i;
      threads.add(
          Threads.start("load-" + i, () -> run(new RawConnection(server, sockets), client)));
    }
  }

  /** Starts clients that each send a request as soon as they have the previous response. */
  public static Load atFullSpeed(URI server, int clients, Request request) {
    return new Load(server, SocketFactory.getDefault(), clients, 0, request);
  }

  /** Sends at full speed for some time, and returns once the last request has ended. */
  public static Period runFor(Duration time, URI server, int clients, Request request)
      throws IOException, InterruptedException {
    try (Load load = atFullSpeed(server, clients, request)) {
      Wait.pause(time);
      return load.finishAfter(0);
    }
  }

  public static Load paced(URI server, int clients, double perSecond, Request request) {
    return paced(server, SocketFactory.getDefault(), clients, perSecond, request);
  }

  public static Load paced(
      URI server, SocketFactory sockets, int clients, double perSecond, Request request) {
    return new Load(server, sockets, clients, (long) (1e9 / perSecond), request);
  }

  /** Starts eight clients that spread puts over some partitions of the table {@code bench}. */
  public static Load pacedPuts(URI server, int partitions, int perSecond) {
    return pacedPuts(
        server,
        8,
        perSecond,
        number ->
            BenchTable.putRequest(
                (int) (number * 7919 % partitions), (int) (number % BenchTable.PER_PARTITION)));
  }

  /** Starts clients that build each put from its number, just before they send it. */
  public static Load pacedPuts(
      URI server, int clients, int perSecond, LongFunction<String> bodies) {
    return paced(
        server,
        clients,
        perSecond,
        (connection, client, number) -> {
          connection.call("PutItem", bodies.apply(number));
          return 1;
        });
  }

  private void run(RawConnection connection, int client) {
    try (connection) {
      for (long number = nextNumber.getAndIncrement();
          number < endNumber;
          number = nextNumber.getAndIncrement()) {
        long due = intervalNanos == 0 ? System.nanoTime() : startNanos + number * intervalNanos;
        while (due - System.nanoTime() > 0) {
          LockSupport.parkNanos(due - System.nanoTime());
        }
        long sent = System.nanoTime();
        try {
          count(due, request.send(connection, client, number), 0);
        } catch (IOException | RuntimeException e) {
          firstFailure.compareAndSet(null, e);
          count(due, 0, 1);
        }
        maxLatencyNanos.accumulateAndGet(System.nanoTime() - sent, Math::max);
      }
    } catch (IOException e) {
      firstFailure.compareAndSet(null, e);
    }
  }

  private synchronized void count(long dueNanos, int processed, int failures) {
    latencyNanos.add(System.nanoTime() - dueNanos);
    items += processed;
    failed += failures;
    totalItems.addAndGet(processed);
  }

  /** Returns the current period, and starts the next. */
  public Period nextPeriod() {
    Period period;
    synchronized (this) {
      long now = System.nanoTime();
      period = new Period((now - periodStartNanos) / 1e9, items, failed, latencyNanos);
      periodStartNanos = now;
      items = 0;
      failed = 0;
      latencyNanos = new ArrayList<>();
    }
    Collections.sort(period.latencyNanos());
    return period;
  }

  /**
   * Ends a paced load once every request that is due by now has ended, and returns its last period.
   */
  public Period finish() throws IOException, InterruptedException {
    return finishAfter((System.nanoTime() - startNanos) / intervalNanos + 1);
  }

  /** Ends the load once it has sent at least so many requests, and returns its last period. */
  public Period finishAfter(long requests) throws IOException, InterruptedException {
    endNumber = requests;
    Deadline deadline = Deadline.after(FINISH_TIMEOUT);
    for (Thread thread : threads) {
      TimeUnit.NANOSECONDS.timedJoin(thread, deadline.remainingNanos());
      if (thread.isAlive()) {
        throw new IOException("The load did not finish within " + FINISH_TIMEOUT);
      }
    }
    return nextPeriod();
  }

  /** Returns the longest time from sending a request to its response, since the previous call. */
  public long takeMaxLatencyMillis() {
    return TimeUnit.NANOSECONDS.toMillis(maxLatencyNanos.getAndSet(0));
  }

  /** Returns the number of items that were processed since the start. */
  public long totalItems() {
    return totalItems.get();
  }

  /** Returns the average number of items per second since the start. */
  public double rate() {
    return totalItems() * 1e9 / (System.nanoTime() - startNanos);
  }

  /** Rethrows the first failure of a request, if there was one. */
  public void throwIfFailed() throws IOException {
    if (firstFailure.get() != null) {
      throw new IOException("A request of the load failed", firstFailure.get());
    }
  }

  @Override
  public void close() {
    endNumber = 0;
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
