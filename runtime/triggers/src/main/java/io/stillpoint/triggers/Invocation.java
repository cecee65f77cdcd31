package io.stillpoint.triggers;

import io.stillpoint.engine.time.Countdown;
import io.stillpoint.protocol.memory.MemoryBudget;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Takes one event to its function. The event waits for a permit, then for the job's next
 * checkpoint, and then for the reply. The permit comes first, because the checkpoint confirms that
 * this server still owns the job, and a long wait would outdate that. No method blocks. Not
 * thread-safe.
 */
final class Invocation implements AutoCloseable {
  /** Reading ahead gains little for an event that takes longer, and would tie up memory. */
  private static final Duration SLOW = Duration.ofSeconds(1);

  private sealed interface Stage {}

  private record Queued() implements Stage {}

  /**
   * The event has its permit.
   *
   * @param stale passes well before the lease that the next checkpoint renews. After a longer
   *     pause, another server may have sent later records
   */
  private record Ready(Countdown stale) implements Stage {}

  private record Sent(Future<?> thread) implements Stage {}

  private final TriggerContext context;
  private final Trigger trigger;
  private final Event event;

  /** Whether an empty event goes first, to tell an outage from a record that ends the call. */
  private final boolean probesFirst;

  private final Runnable wakeUp;
  private final MemoryBudget.Reservation memory;
  private final CallPermits.Permit permit;
  private final boolean limited;
  private final Countdown slow;
  private final CompletableFuture<Outcome> outcome = new CompletableFuture<>();
  private Stage stage = new Queued();
  private volatile boolean closed;

  Invocation(
      TriggerContext context, Trigger trigger, Event event, boolean probesFirst, Runnable wakeUp) {
    this.context = context;
    this.trigger = trigger;
    this.event = event;
    this.probesFirst = probesFirst;
    this.wakeUp = wakeUp;
    slow = context.host().clock().after(SLOW);
    limited = context.permits().isLimited(trigger.definition().url());
    permit = context.permits().request(trigger.definition().url(), wakeUp);
    memory = context.memory().newReservation();
    memory.resize(event.json().length());
  }

  Event event() {
    return event;
  }

  /** Returns true once the event has its permit. A checkpoint must then precede {@link #send}. */
  boolean tryPrepare() {
    if (stage instanceof Queued && permit.isGranted()) {
      stage = new Ready(context.host().clock().after(TriggerJobs.LEASE.dividedBy(2)));
    }
    return stage instanceof Ready;
  }

  /** Sends the event if it is prepared. */
  void send() {
    if (stage instanceof Ready ready) {
      stage = new Sent(context.calls().submit(Executors.callable(() -> call(ready.stale()))));
    }
  }

  private void call(Countdown stale) {
    try (permit) {
      outcome.complete(probesFirst ? probeAndPost(stale) : post(event, stale));
    } finally {
      outcome.complete(new Outcome.Unreachable("the call failed unexpectedly"));
      wakeUp.run();
    }
  }

  /** Blames the event for a dropped call only if the function has answered just before. */
  private Outcome probeAndPost(Countdown stale) {
    Outcome probe = post(Event.EMPTY, stale);
    if (probe instanceof Outcome.Dropped) {
      return probe;
    }
    // A healthy function may refuse an empty event, so the real one follows even then.
    boolean answered = probe instanceof Outcome.Processed || probe instanceof Outcome.Failed;
    Outcome result = post(event, stale);
    return answered && result instanceof Outcome.Dropped dropped
        ? new Outcome.Failed(0, dropped.reason())
        : result;
  }

  private Outcome post(Event content, Countdown stale) {
    return closed || stale.hasPassed() || context.catalog().isDeleted(trigger.id())
        ? new Outcome.Withheld()
        : Outcome.of(context.transport(), trigger.definition(), content);
  }

  boolean isSent() {
    return stage instanceof Sent;
  }

  boolean isSlow() {
    return slow.hasPassed();
  }

  Optional<Outcome> outcome() {
    return outcome.isDone() ? Optional.of(outcome.join()) : Optional.empty();
  }

  /**
   * Gives up the event. A call of a limited URL goes on and keeps its permit, because hanging up
   * would not stop the function.
   */
  @Override
  public void close() {
    closed = true;
    memory.close();
    if (!(stage instanceof Sent sent)) {
      permit.close();
    } else if (!outcome.isDone() && !limited) {
      sent.thread().cancel(true);
      permit.close();
    }
  }
}
