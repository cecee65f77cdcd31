package io.stillpoint.engine.dynamodb.dispatch;

import static io.stillpoint.engine.testing.Waits.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.engine.item.write.Commits;
import io.stillpoint.engine.request.Envelope;
import io.stillpoint.engine.request.Request;
import io.stillpoint.engine.request.Response;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests requests while they wait for the backend or for admission. */
class AsyncOutcomesTest {
  private static final String PUT = OutcomesTest.PUT;
  private static final String GET = OutcomesTest.GET;

  private final Sqlite sqlite = Sqlite.inMemory();
  private final FaultyStorage storage = new FaultyStorage(sqlite.storage());
  private final Server server = new Server(storage);
  private final StoredTable table = server.create("tab", false);

  @AfterEach
  void stop() {
    server.close();
    sqlite.close();
  }

  private CompletableFuture<Response> sendAsync(Server server, String operation, String body) {
    CompletableFuture<Response> response = new CompletableFuture<>();
    server
        .engine()
        .handler()
        .handle(
            new Request(Client.CALLER, operation, Bytes.utf8(body.replace('\'', '"')), "id"),
            response::complete);
    return response;
  }

  private static int status(CompletableFuture<Response> response) throws Exception {
    return response.get(10, TimeUnit.SECONDS).status();
  }

  /** The calling thread stands for a network thread. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "PutItem " + PUT,
        "UpdateItem " + OutcomesTest.ADD,
        "DeleteItem " + GET,
        "BatchWriteItem {'RequestItems':{'tab':[{'DeleteRequest':{'Key':{'h':{'S':'a'}}}}]}}",
        "TransactWriteItems {'ClientRequestToken':'x','TransactItems':[{'Update':"
            + OutcomesTest.ADD
            + "}]}",
        "ExecuteStatement {'Statement':'DELETE FROM tab WHERE h = ?','Parameters':[{'S':'a'}]}",
        "GetItem " + GET,
        "Query {'TableName':'tab','KeyConditionExpression':'h = :h','ExpressionAttributeValues':{':h':{'S':'a'}}}",
        "Scan {'TableName':'tab'}",
        "BatchGetItem {'RequestItems':{'tab':{'Keys':[{'h':{'S':'a'}}]}}}",
        "TransactGetItems {'TransactItems':[{'Get':" + GET + "}]}",
        "ExecuteStatement {'Statement':'SELECT * FROM tab'}"
      })
  void startsOnCallingThreadWithoutBlockingIt(String request) throws Exception {
    CountDownLatch release = holdBackend();
    server.route(table, Server.INSTANCE);
    String[] words = request.split(" ", 2);
    CompletableFuture<Response> response = sendAsync(server, words[0], words[1]);
    assertEquals(Thread.currentThread(), storage.lastCaller);
    assertFalse(response.isDone());
    release.countDown();
    assertEquals(200, status(response));
    assertEquals(0, server.backends.bulkhead(Server.INSTANCE).inFlight(), "tickets in use");
  }

  private CountDownLatch holdBackend() {
    CountDownLatch release = new CountDownLatch(1);
    storage.beforeRead = real -> await(release);
    storage.beforeRange = (real, deadline) -> await(release);
    storage.onCommit =
        (real, batch, deadline) -> {
          await(release);
          return Commits.commit(real, batch, deadline);
        };
    return release;
  }

  @Test
  void queuesRequestsBeyondConcurrencyLimit() throws Exception {
    CountDownLatch release = holdBackend();
    List<CompletableFuture<Response>> responses = new ArrayList<>();
    for (int i = 0; i < 512; i++) {
      responses.add(sendAsync(server, "GetItem", GET));
    }
    assertEquals(64, server.backends.bulkhead(Server.INSTANCE).inFlight(), "tickets in use");
    release.countDown();
    for (CompletableFuture<Response> response : responses) {
      assertEquals(200, status(response));
    }
  }

  /** A transport whose writing thread is busy until the test runs its tasks. */
  private record BusyTransport(String query, boolean isLoopback, BlockingQueue<Runnable> tasks)
      implements Envelope {
    @Override
    public List<String> headers(String name) {
      return List.of();
    }

    @Override
    public void runOnResponseThread(Runnable task) {
      tasks.add(task);
    }
  }

  @Test
  @Tag("RT-13")
  void keepsTicketWhileResponseWaitsForTransport() throws Exception {
    BusyTransport transport = new BusyTransport("", true, new LinkedBlockingQueue<>());
    CompletableFuture<Response> response = new CompletableFuture<>();
    Bytes body = Bytes.utf8(GET.replace('\'', '"'));
    server
        .engine()
        .handler()
        .handle(new Request(Client.CALLER, "GetItem", body, "id", transport), response::complete);
    Runnable end = transport.tasks().poll(10, TimeUnit.SECONDS);
    assertEquals(1, server.backends.bulkhead(Server.INSTANCE).inFlight(), "tickets in use");
    end.run();
    assertEquals(200, status(response));
    assertEquals(0, server.backends.bulkhead(Server.INSTANCE).inFlight(), "tickets in use");
  }

  @Test
  void returns500WhenCommitNeverCompletes() throws Exception {
    CountDownLatch release = new CountDownLatch(1);
    storage.onCommit =
        (real, batch, deadline) -> {
          await(release);
          return CommitOutcome.Applied.WITHOUT_OLD;
        };
    Server shortTimeout = new Server(storage, Duration.ofMillis(100), InstantSource.system());
    shortTimeout.route(table, Server.INSTANCE);
    assertEquals(500, status(sendAsync(shortTimeout, "PutItem", PUT)));
    assertEquals(0, shortTimeout.backends.bulkhead(Server.INSTANCE).inFlight(), "tickets in use");
    release.countDown();
    shortTimeout.close();
  }

  @Test
  @Tag("DDB-11")
  void shutdownCompletesInFlightRequestsAndRejectsNew() throws Exception {
    CountDownLatch release = new CountDownLatch(1);
    storage.onCommit =
        (real, batch, deadline) -> {
          await(release);
          return Commits.commit(real, batch, deadline);
        };
    CompletableFuture<Response> put = sendAsync(server, "PutItem", PUT);
    CompletableFuture<Void> closed = CompletableFuture.runAsync(server::close);
    await("requests are rejected", () -> sendAsync(server, "GetItem", GET).join().status() == 503);
    release.countDown();
    closed.get(10, TimeUnit.SECONDS);
    assertEquals(200, status(put));
  }
}
