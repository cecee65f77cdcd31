package io.stillpoint.system.kill;

import io.stillpoint.tck.history.Operation;
import io.stillpoint.tck.history.Operation.Write;
import io.stillpoint.tck.history.Outcome;
import io.stillpoint.tck.history.load.Client;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Sends each operation to the next of several servers. */
record RoundRobinClient(List<Client> servers, AtomicInteger next) implements Client {
  static RoundRobinClient over(List<Client> servers) {
    return new RoundRobinClient(servers, new AtomicInteger());
  }

  private Client server() {
    return servers.get(Math.floorMod(next.getAndIncrement(), servers.size()));
  }

  @Override
  public Outcome execute(Operation operation) {
    return server().execute(operation);
  }

  @Override
  public List<Outcome> batchWrite(List<Write> writes) {
    return server().batchWrite(writes);
  }

  @Override
  public void close() {
    servers.forEach(Client::close);
  }
}
