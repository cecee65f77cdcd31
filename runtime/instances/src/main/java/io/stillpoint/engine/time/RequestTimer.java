package io.stillpoint.engine.time;

import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Divides the time of one request among its phases. Thread-safe.
 *
 * <p>Phases overlap: a retry uses the database, and the parts of a batch can run together. Each
 * instant counts for one phase only, so their sum never exceeds the request's duration.
 */
public final class RequestTimer {
  /** Measures nothing, and neither locks nor allocates. */
  public static final RequestTimer OFF = new RequestTimer(() -> 0);

  /** Of the phases that overlap, the first in this order gets the time. */
  public enum Phase {
    /** Waiting for a thread, admission, or this server's earlier writes to the same item. */
    QUEUE,
    /** Everything after an attempt that met a conflict, a changed table or a missing instance. */
    RETRY,
    /** Calling the backend, and evaluating the items that it returns. */
    DATABASE
  }

  /** One stay in a phase. */
  public interface Span {
    Span NONE = () -> {};

    /** Leaves the phase. Idempotent. */
    void end();
  }

  private final LongSupplier nanoTime;
  private final Map<Phase, Total> totals = new EnumMap<>(Phase.class);
  private long countedUntil;
  private int retries;

  private static final class Total {
    int openSpans;
    long nanos;
  }

  public RequestTimer(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Enters a phase. Each span of {@link Phase#RETRY} counts as one retry. */
  public Span begin(Phase phase) {
    return this == OFF ? Span.NONE : open(phase);
  }

  private synchronized Span open(Phase phase) {
    countElapsed();
    Total total = totals.computeIfAbsent(phase, first -> new Total());
    total.openSpans++;
    retries += phase == Phase.RETRY ? 1 : 0;
    return new Span() {
      private boolean ended;

      @Override
      public void end() {
        synchronized (RequestTimer.this) {
          if (!ended) {
            ended = true;
            countElapsed();
            total.openSpans--;
          }
        }
      }
    };
  }

  private void countElapsed() {
    long now = nanoTime.getAsLong();
    for (Total total : totals.values()) {
      if (total.openSpans > 0) {
        total.nanos += now - countedUntil;
        break;
      }
    }
    countedUntil = now;
  }

  /** Returns the time in a phase, up to the last beginning or end of any span. */
  public synchronized Duration timeIn(Phase phase) {
    Total total = totals.get(phase);
    return Duration.ofNanos(total == null ? 0 : total.nanos);
  }

  public synchronized int retries() {
    return retries;
  }
}
