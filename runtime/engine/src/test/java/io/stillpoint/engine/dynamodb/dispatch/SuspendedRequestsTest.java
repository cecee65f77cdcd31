package io.stillpoint.engine.dynamodb.dispatch;

import static io.stillpoint.engine.testing.Waits.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.backend.RequestSuspension;
import io.stillpoint.engine.backend.RequestSuspensions;
import io.stillpoint.engine.item.write.Commits;
import io.stillpoint.engine.request.Request;
import io.stillpoint.engine.request.Response;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests requests that arrive while an instance's service is replaced, as in a bundle update. */
@Tag("RT-3")
class SuspendedRequestsTest {
  private static final String PUT = "{'TableName':'Music','Item':{'h':{'S':'%s'}}}";
  private static final String GET = "{'TableName':'Music','Key':{'h':{'S':'%s'}}}";
  private static final int LIMIT = 4;

  @TempDir Path folder;

  private static CompletableFuture<Response> sendAsync(
      Server server, String operation, String body) {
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
    return response.get(20, TimeUnit.SECONDS).status();
  }

  private static Deadline defaultDeadline() {
    return Deadline.after(Duration.ofSeconds(10));
  }

  @Test
  void drainsOldServiceAndResumesParkedRequestsOnNew() throws Exception {
    CountDownLatch release = new CountDownLatch(1);
    CountDownLatch started = new CountDownLatch(1);
    Sqlite first = Sqlite.inFile(folder.resolve("db"));
    FaultyStorage old = new FaultyStorage(first.storage());
    old.onCommit =
        (real, batch, deadline) -> {
          started.countDown();
          await(release);
          return Commits.commit(real, batch, deadline);
        };
    try (Server server = new Server(old, Duration.ofSeconds(5), InstantSource.system(), LIMIT)) {
      server.create("Music", false);
      CompletableFuture<Response> before = sendAsync(server, "PutItem", PUT.formatted("before"));
      assertTrue(started.await(10, TimeUnit.SECONDS), "the first commit has started");

      RequestSuspension suspension =
          server
              .backends
              .suspensions()
              .suspend(Server.INSTANCE, RequestSuspensions.DEFAULT_TIMEOUT);
      CompletableFuture<Response> after = sendAsync(server, "PutItem", PUT.formatted("after"));
      CompletableFuture<Response> read = sendAsync(server, "GetItem", GET.formatted("before"));
      assertEquals(2, suspension.totalParked());
      assertEquals(1, old.commits.get(), "parked requests have not started");

      CompletableFuture<Integer> drained =
          CompletableFuture.supplyAsync(() -> drain(server, defaultDeadline()));
      assertFalse(drained.isDone(), "a request is in flight");
      release.countDown();
      assertEquals(0, drained.get(10, TimeUnit.SECONDS), "calls left after the drain");
      assertEquals(200, status(before));
      server.backends.services().removeStorage(old);
      first.close();

      try (Sqlite second = Sqlite.inFile(folder.resolve("db"))) {
        FaultyStorage fresh = new FaultyStorage(second.storage());
        server.addInstance(Server.INSTANCE, fresh, LIMIT);
        assertFalse(after.isDone(), "the instance is still suspended");
        suspension.close();
        assertEquals(200, status(after));
        assertTrue(read.get(10, TimeUnit.SECONDS).body().utf8().contains("before"));
        assertEquals(1, fresh.commits.get());
        assertEquals(1, old.commits.get());
        assertEquals(0, server.backends.bulkhead(Server.INSTANCE).inFlight(), "tickets in use");
        assertNull(server.backends.suspensions().find(Server.INSTANCE));
      }
    }
  }

  private static int drain(Server server, Deadline deadline) {
    try {
      return server.backends.suspensions().drain(Server.INSTANCE, deadline);
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void resumesMoreRequestsThanBulkheadLimit() throws Exception {
    Sqlite first = Sqlite.inFile(folder.resolve("db"));
    try (Server server =
        new Server(first.storage(), Duration.ofSeconds(5), InstantSource.system(), LIMIT)) {
      server.create("Music", false);
      RequestSuspension suspension =
          server
              .backends
              .suspensions()
              .suspend(Server.INSTANCE, RequestSuspensions.DEFAULT_TIMEOUT);
      List<CompletableFuture<Response>> parked = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        parked.add(sendAsync(server, "PutItem", PUT.formatted(i)));
      }
      assertEquals(0, drain(server, defaultDeadline()));
      server.backends.services().removeStorage(first.storage());
      first.close();
      try (Sqlite second = Sqlite.inFile(folder.resolve("db"))) {
        server.addInstance(Server.INSTANCE, new FaultyStorage(second.storage()), LIMIT);
        suspension.close();
        for (CompletableFuture<Response> each : parked) {
          assertEquals(200, status(each), "status of a resumed request");
        }
      }
      assertFalse(suspension.park(() -> {}, 1), "a closed suspension parks no requests");
    }
  }

  @Test
  void limitsParkedRequestsByCountAndSize() {
    try (Sqlite sqlite = Sqlite.inMemory();
        Server server = new Server(sqlite.storage())) {
      server.create("Music", false);
      try (RequestSuspension suspension =
          server
              .backends
              .suspensions()
              .suspend(Server.INSTANCE, RequestSuspensions.DEFAULT_TIMEOUT)) {
        for (int i = 0; i < 1_000; i++) {
          assertTrue(suspension.park(() -> {}, 1));
        }
        assertRejected(server);
      }
      try (RequestSuspension suspension =
          server
              .backends
              .suspensions()
              .suspend(Server.INSTANCE, RequestSuspensions.DEFAULT_TIMEOUT)) {
        assertTrue(suspension.park(() -> {}, 64 << 20));
        assertRejected(server);
      }
    }
  }

  private static void assertRejected(Server server) {
    String error = server.fails("PutItem", PUT.formatted("x"));
    assertTrue(
        error.startsWith(
            "ServiceUnavailable: The bundle of the backend instance 'local' is being replaced and"
                + " the queue of waiting requests is full (limit: 1000 requests or 64 MB)."),
        error);
  }

  /**
   * If the suspension is never closed and no service appears, the client gets a retryable error.
   */
  @Test
  void suspensionTimesOut() throws Exception {
    try (Sqlite sqlite = Sqlite.inMemory();
        Server server = new Server(sqlite.storage())) {
      server.create("Music", false);
      server.backends.suspensions().suspend(Server.INSTANCE, Duration.ofMillis(50));
      server.backends.services().removeStorage(server.storage);
      CompletableFuture<Response> put = sendAsync(server, "PutItem", PUT.formatted("a"));
      Response response = put.get(20, TimeUnit.SECONDS);
      assertEquals(503, response.status());
      assertTrue(
          response.body().utf8().contains("No backend instance 'local' is running."),
          () -> response.body().utf8());
    }
  }

  /** Covers a request that was admitted through another instance before its table was located. */
  @Test
  void leaseWaitsForReplacementService() throws Exception {
    Sqlite first = Sqlite.inFile(folder.resolve("other"));
    try (Sqlite home = Sqlite.inMemory();
        Server server = new Server(home.storage())) {
      server.addInstance("other", first.storage(), LIMIT);
      server.create("other", first.storage(), "Music", false);
      RequestSuspension suspension =
          server.backends.suspensions().suspend("other", RequestSuspensions.DEFAULT_TIMEOUT);
      assertEquals(0, server.backends.suspensions().drain("other", defaultDeadline()));
      CompletableFuture<String> leased =
          CompletableFuture.supplyAsync(() -> {
            try (var lease = server.backends.lease("other", defaultDeadline())) {
              return lease.properties().name();
            }
          });
      server.backends.services().removeStorage(first.storage());
      first.close();
      assertFalse(leased.isDone(), "no service is available to lease");
      try (Sqlite second = Sqlite.inFile(folder.resolve("other"))) {
        server.addInstance("other", second.storage(), LIMIT);
        suspension.close();
        assertEquals("other", leased.get(10, TimeUnit.SECONDS));
      }
    }
  }

  @Test
  void rejectsParkedRequestsOnShutdown() throws Exception {
    try (Sqlite sqlite = Sqlite.inMemory()) {
      Server server = new Server(sqlite.storage());
      server.create("Music", false);
      server.backends.suspensions().suspend(Server.INSTANCE, RequestSuspensions.DEFAULT_TIMEOUT);
      CompletableFuture<Response> parked = sendAsync(server, "PutItem", PUT.formatted("a"));
      server.close();
      assertEquals(503, status(parked));
    }
  }
}
