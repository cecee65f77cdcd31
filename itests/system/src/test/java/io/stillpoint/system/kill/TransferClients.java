package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.tck.history.History;
import io.stillpoint.tck.history.Image;
import io.stillpoint.tck.history.Key;
import io.stillpoint.tck.history.Operation;
import io.stillpoint.tck.history.Operation.Write;
import io.stillpoint.tck.history.Outcome;
import io.stillpoint.tck.history.check.TableModel;
import io.stillpoint.tck.history.load.Client;
import io.stillpoint.tck.history.load.LoadPlan;
import io.stillpoint.tck.history.load.SdkClient;
import io.stillpoint.tck.history.load.Workload;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.function.Executable;

/** The clients of one server. They are separate, so that a frozen server blocks only its own. */
final class TransferClients implements AutoCloseable {
  private static final int TRANSFERS_PER_STEP = 10;
  private static final Duration TIMEOUT = RingSteps.TIMEOUT;

  private final SdkClient client;
  private final String table;
  private final History history;
  private final Transfers transfers;
  private final Workload load;

  /** Leaves out the workload's index queries, for a table that has no index. */
  private record WithoutIndexReads(Client client) implements Client {
    @Override
    public Outcome execute(Operation operation) {
      return operation instanceof Operation.Read read && !read.view().index().isEmpty()
          ? new Outcome.NotApplied("not sent")
          : client.execute(operation);
    }

    @Override
    public List<Outcome> batchWrite(List<Write> writes) {
      return client.batchWrite(writes);
    }

    @Override
    public void close() {
      client.close();
    }
  }

  TransferClients(ServerProcess server, TableModel table, History history, long seed) {
    this.table = table.name();
    this.history = history;
    client = new SdkClient(Workloads.connect(server), table);
    transfers = new Transfers(client, table.name(), history);
    transfers.start(seed);
    load =
        Workload.start(
            new LoadPlan(seed, 2, Long.MAX_VALUE, 15, 20, 4, 0.05),
            table.indexes().isEmpty() ? new WithoutIndexReads(client) : client,
            history,
            "seed" + seed,
            table.name());
  }

  /**
   * Requires status 503 or 500. The history checker later verifies that 503 meant "not applied".
   */
  void assertWriteFails() {
    Write write = Write.put(new Key(table, "S:no quorum", "S:probe"), Image.v("probe"));
    History.Call call = history.invoke(write);
    Outcome outcome = client.execute(write);
    call.complete(outcome);
    assertTrue(outcome.toString().matches("(?s).*\\b50[03]\\b.*"), "without a quorum: " + outcome);
  }

  /**
   * Starts a process under a light load, because the full load would starve it on a small machine.
   */
  static void restart(Executable start, TransferClients... all) throws Exception {
    for (TransferClients clients : all) {
      clients.transfers.throttle(true);
      clients.load.pause(TIMEOUT);
    }
    assertDoesNotThrow(start);
    for (TransferClients clients : all) {
      clients.transfers.throttle(false);
      clients.load.resume();
    }
  }

  /** Waits until more transfers have committed through each server. */
  static void awaitProgress(String state, TransferClients... all) throws Exception {
    Map<Transfers, Long> targets = new HashMap<>();
    for (TransferClients clients : all) {
      targets.put(clients.transfers, clients.transfers.committed() + TRANSFERS_PER_STEP);
    }
    for (Map.Entry<Transfers, Long> target : targets.entrySet()) {
      Workloads.await(
          "transfers continue: " + state,
          TIMEOUT,
          () -> target.getKey().committed() >= target.getValue());
    }
  }

  void stop() {
    load.stop();
    transfers.close();
  }

  void finishAndCheck() throws Exception {
    stop();
    load.await(TIMEOUT);
    transfers.finishAndCheck();
  }

  @Override
  public void close() {
    stop();
    client.close();
  }
}
