package io.stillpoint.system.dynamics;

import io.stillpoint.tck.history.Operation;
import io.stillpoint.tck.history.Operation.Write;
import io.stillpoint.tck.history.Outcome;
import io.stillpoint.tck.history.load.Client;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Counts a workload's outcomes, so that a test can wait for progress. */
final class CountingClient implements Client {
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

  /** Returns the number of completed operations, whatever their outcome. */
  long completed() {
    return completed.get();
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
