package io.stillpoint.engine.backend.guard;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.admin.CallCounts;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** Counts the calls to one storage service. Callers do not contend. Thread safe. */
public final class CallCounters {
  private static final Duration PERIOD = Duration.ofMinutes(1);

  private final Map<String, Counter> byOperation = new ConcurrentHashMap<>();
  private CallCounts beforeLastPeriod = CallCounts.NONE;
  private CallCounts beforeThisPeriod = CallCounts.NONE;
  private Deadline periodEnd = Deadline.after(PERIOD);

  private static final class Counter {
    final LongAdder calls = new LongAdder();
    final LongAdder errors = new LongAdder();
    final LongAdder unanswered = new LongAdder();
    final LongAdder wrong = new LongAdder();
    final LongAdder nanos = new LongAdder();
  }

  CallCounters() {}

  public void count(String operation, CallOutcome outcome) {
    counter(operation).calls.increment();
    amend(operation, outcome);
  }

  /** Adds the duration of an answered call. */
  void time(String operation, long nanos) {
    counter(operation).nanos.add(nanos);
  }

  /** Records the outcome of a call that was already counted as answered. */
  void amend(String operation, CallOutcome outcome) {
    switch (outcome) {
      case CallOutcome.ERROR -> counter(operation).errors.increment();
      case CallOutcome.WRONG -> {
        counter(operation).errors.increment();
        counter(operation).wrong.increment();
      }
      case CallOutcome.UNANSWERED -> counter(operation).unanswered.increment();
      default -> {}
    }
  }

  private Counter counter(String operation) {
    // computeIfAbsent may lock even if the key is present.
    Counter known = byOperation.get(operation);
    return known != null ? known : byOperation.computeIfAbsent(operation, name -> new Counter());
  }

  public CallCounts total() {
    Map<String, CallCounts.Tally> tallies = new HashMap<>();
    byOperation.forEach((operation, counter) ->
        tallies.put(
            operation,
            new CallCounts.Tally(
                counter.calls.sum(),
                counter.errors.sum(),
                counter.unanswered.sum(),
                counter.wrong.sum(),
                TimeUnit.NANOSECONDS.toMicros(counter.nanos.sum()))));
    return new CallCounts(tallies);
  }

  /** Returns the calls of the last one to two minutes. */
  public synchronized CallCounts recent() {
    return total().since(beforeLastPeriod);
  }

  /** Drops old calls from {@link #recent}. The watchdog calls this. */
  public synchronized void expire() {
    if (periodEnd.hasPassed()) {
      beforeLastPeriod = beforeThisPeriod;
      beforeThisPeriod = total();
      periodEnd = Deadline.after(PERIOD);
    }
  }
}
