package io.stillpoint.system.dynamics;

import io.stillpoint.system.Waits;
import io.stillpoint.tck.history.Operation;
import io.stillpoint.tck.history.Operation.Write;
import io.stillpoint.tck.history.Outcome;
import io.stillpoint.tck.history.load.Client;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Counts a workload's outcomes, so that a test can wait for progress. */
final class CountingClient implements Client {
  /** Number of operations to wait for between the steps of a test. */
  private static final int STEP = 200;

  private final Client client;
  private final AtomicLong acknowledged = new AtomicLong();
  private final AtomicLong completed = new AtomicLong();

  CountingClient(Client client) {
    this.client = client;
  }

  /** Returns the number of successful operations. */
  long acknowledged() {
    return acknowledged.get();
  }

  /** Waits for another {@link #STEP} successful operations. */
  void awaitAcknowledged() {
    await(acknowledged, "were acknowledged");
  }

  /** Waits for another {@link #STEP} operations with any outcome. */
  void awaitCompleted() {
    await(completed, "ended");
  }

  private static void await(AtomicLong count, String outcome) {
    long target = count.get() + STEP;
    Waits.until(STEP + " operations " + outcome, () -> count.get() >= target);
  }

  @Override
  public Outcome execute(Operation operation) {
    return count(client.execute(operation));
  }

  @Override
  public List<Outcome> batchWrite(List<Write> writes) {
    List<Outcome> outcomes = client.batchWrite(writes);
    outcomes.forEach(this::count);
    return outcomes;
  }

  private Outcome count(Outcome outcome) {
    completed.incrementAndGet();
    if (outcome instanceof Outcome.Ok) {
      acknowledged.incrementAndGet();
    }
    return outcome;
  }

  @Override
  public void close() {
    client.close();
  }
}
