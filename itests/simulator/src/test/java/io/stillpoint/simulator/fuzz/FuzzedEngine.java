package io.stillpoint.simulator.fuzz;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.backup.config.BackupSettings;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.BackendServices;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.request.Request;
import io.stillpoint.engine.request.RequestHandler;
import io.stillpoint.engine.request.Response;
import io.stillpoint.server.config.ServerKeys;
import io.stillpoint.simulator.world.Container;
import io.stillpoint.support.concurrent.Wait;
import io.stillpoint.support.embedded.EmbeddedStorage;
import io.stillpoint.vendor.MemoryStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * A server on real threads, with one table in memory. It is replaced before its data grows large.
 */
final class FuzzedEngine {
  private static final int REQUESTS_PER_START = 20_000;
  private static final Caller CALLER = new Caller(Caller.DEFAULT_ACCOUNT, "localhost");

  private Container container;
  private EmbeddedStorage storage;
  private int requests;

  /** Sends a request, and fails if the answer is a 500. */
  void send(String operation, Bytes body) {
    if (requests++ % REQUESTS_PER_START == 0) {
      restart();
    }
    Response response = handle(operation, body);
    if (response.status() == 500) {
      throw new AssertionError(operation + " " + body.utf8() + " got " + response.body().utf8());
    }
  }

  private Response handle(String operation, Bytes body) {
    CompletableFuture<Response> reply = new CompletableFuture<>();
    container
        .get(RequestHandler.class)
        .handle(new Request(CALLER, operation, body, "fuzz"), reply::complete);
    Response response = reply.join();
    response.release();
    return response;
  }

  private void restart() {
    if (container != null) {
      container.stop();
      storage.abort();
    }
    Path folder = Path.of("data-" + UUID.randomUUID()).toAbsolutePath();
    container =
        new Container(
            folder,
            Map.of(ServerKeys.PID, Map.of("instantTables", "true"), BackupSettings.PID, Map.of()),
            Map.of());
    storage = EmbeddedStorage.nonDurable(new MemoryStore());
    BackendDirectory backends = container.get(BackendDirectory.class);
    container
        .get(BackendServices.class)
        .addStorage(
            storage,
            Map.of(
                BackendProperties.INSTANCE,
                "local",
                BackendProperties.CONTRACT,
                BackendProperties.CONTRACT_VERSION,
                BackendProperties.NON_BLOCKING,
                true));
    Wait.until(
        Deadline.after(Duration.ofMinutes(1)),
        Duration.ofMillis(10),
        () -> backends.isServing("local"));
    for (Bytes line : Samples.lines("setup.txt")) {
      String[] request = line.utf8().split(" ", 2);
      Response response = handle(request[0], Bytes.utf8(request[1]));
      if (response.status() != 200) {
        throw new IllegalStateException("Cannot prepare the table: " + response.body().utf8());
      }
    }
  }
}
