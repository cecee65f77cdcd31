package io.stillpoint.tck.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Records the operations of one client process in memory. Thread-safe and lock-free, so that
 * recording barely affects timing. Use {@link HistoryFile#write} to save the result.
 */
public final class History {
  private final String process;
  private final AtomicLong sequence = new AtomicLong();
  private final ConcurrentLinkedQueue<Call> calls = new ConcurrentLinkedQueue<>();

  /**
   * Starts an empty history.
   *
   * @param process a name that no other process of the same run uses
   */
  public History(String process) {
    this.process = Objects.requireNonNull(process, "process");
  }

  /** Records the start of an operation. Call this just before sending the request. */
  public Call invoke(Operation operation) {
    Call call =
        new Call(process, sequence.incrementAndGet(), Thread.currentThread().threadId(), operation);
    calls.add(call);
    return call;
  }

  /**
   * Returns all operations in approximate invocation order. Operations still in flight have the
   * outcome {@link Outcome.Unknown}.
   */
  public List<Entry> entries() {
    List<Entry> entries = new ArrayList<>();
    for (Call call : calls) {
      entries.add(call.entry());
    }
    return entries;
  }

  /** An operation in flight. */
  public static final class Call {
    private record End(long time, Outcome outcome) {}

    private final String process;
    private final long number;
    private final long thread;
    private final Operation operation;
    private final AtomicReference<End> end = new AtomicReference<>();
    private final long invoked;

    private Call(String process, long number, long thread, Operation operation) {
      this.process = process;
      this.number = number;
      this.thread = thread;
      this.operation = Objects.requireNonNull(operation, "operation");
      this.invoked = System.nanoTime();
    }

    /**
     * Records the outcome. Call this as soon as it is known.
     *
     * @throws IllegalStateException if the operation is already complete
     */
    public void complete(Outcome outcome) {
      long now = System.nanoTime();
      Objects.requireNonNull(outcome, "outcome");
      if (!end.compareAndSet(null, new End(now, outcome))) {
        throw new IllegalStateException("Operation " + number + " is already complete");
      }
    }

    private Entry entry() {
      End completion = end.get();
      return completion == null
          ? new Entry(
              process,
              number,
              thread,
              operation,
              invoked,
              System.nanoTime(),
              new Outcome.Unknown("still in flight when the history was read"))
          : new Entry(
              process, number, thread, operation, invoked, completion.time, completion.outcome);
    }
  }
}
