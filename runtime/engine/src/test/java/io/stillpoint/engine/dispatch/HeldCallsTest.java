package io.stillpoint.engine.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.backend.RequestSuspension;
import io.stillpoint.engine.backend.RequestSuspensions;
import io.stillpoint.engine.request.Request;
import io.stillpoint.engine.request.Response;
import io.stillpoint.engine.write.Commits;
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

/** Calls for an instance whose service is replaced by another on the same database. */
@Tag("RT-3")
class HeldCallsTest {
  private static final String PUT = "{'TableName':'Music','Item':{'h':{'S':'%s'}}}";
  private static final String GET = "{'TableName':'Music','Key':{'h':{'S':'%s'}}}";
  private static final int LIMIT = 4;

  @TempDir Path folder;

  private static CompletableFuture<Response> begin(Server server, String operation, String body) {
    CompletableFuture<Response> answer = new CompletableFuture<>();
    server
        .engine()
        .handler()
        .handle(
            new Request(Client.CALLER, operation, Bytes.utf8(body.replace('\'', '"')), "id"),
            answer::complete);
    return answer;
  }

  private static int status(CompletableFuture<Response> answer) throws Exception {
    return answer.get(20, TimeUnit.SECONDS).status();
  }

  private static Deadline soon() {
    return Deadline.after(Duration.ofSeconds(10));
  }

  @Test
  void callsUnderWayEndOnTheOldServiceAndParkedOnesBeginOnTheNew() throws Exception {
    CountDownLatch held = new CountDownLatch(1);
    CountDownLatch underWay = new CountDownLatch(1);
    Sqlite first = Sqlite.inFile(folder.resolve("db"));
    FaultyStorage old = new FaultyStorage(first.storage(), true);
    old.onCommit =
        (real, batch, deadline) -> {
          underWay.countDown();
          await(held);
          return Commits.commit(real, batch, deadline);
        };
    try (Server server = new Server(old, Duration.ofSeconds(5), InstantSource.system(), LIMIT)) {
      server.create("Music", false);
      CompletableFuture<Response> before = begin(server, "PutItem", PUT.formatted("before"));
      assertTrue(underWay.await(10, TimeUnit.SECONDS), "waited for the commit under way");

      RequestSuspension hold =
          server
              .backends
              .suspensions()
              .suspend(Server.INSTANCE, RequestSuspensions.DEFAULT_TIMEOUT);
      CompletableFuture<Response> after = begin(server, "PutItem", PUT.formatted("after"));
      CompletableFuture<Response> read = begin(server, "GetItem", GET.formatted("before"));
      assertEquals(2, hold.totalParked());
      assertEquals(1, old.commits.get(), "what is parked has not begun");

      CompletableFuture<Integer> drained =
          CompletableFuture.supplyAsync(() -> drain(server, soon()));
      assertFalse(drained.isDone(), "a call is under way");
      held.countDown();
      assertEquals(0, drained.get(10, TimeUnit.SECONDS), "calls left after the drain");
      assertEquals(200, status(before));
      server.backends.services().removeStorage(old);
      first.close();

      try (Sqlite second = Sqlite.inFile(folder.resolve("db"))) {
        FaultyStorage fresh = new FaultyStorage(second.storage(), false);
        server.addInstance(Server.INSTANCE, fresh, LIMIT);
        assertFalse(after.isDone(), "the hold lasts");
        hold.close();
        assertEquals(200, status(after));
        assertTrue(read.get(10, TimeUnit.SECONDS).body().utf8().contains("before"));
        assertEquals(1, fresh.commits.get());
        assertEquals(1, old.commits.get());
        assertEquals(
            0, server.backends.bulkhead(Server.INSTANCE).inFlight(), "every place is free");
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

  private static void await(CountDownLatch latch) {
    try {
      if (!latch.await(20, TimeUnit.SECONDS)) {
        throw new AssertionError("waited 20 s for the test to let the commit go");
      }
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void moreCallsWaitForTheNewServiceThanItMayRunAtOnceAndNoneIsRefused() throws Exception {
    Sqlite first = Sqlite.inFile(folder.resolve("db"));
    try (Server server =
        new Server(first.storage(), Duration.ofSeconds(5), InstantSource.system(), LIMIT)) {
      server.create("Music", false);
      RequestSuspension hold =
          server
              .backends
              .suspensions()
              .suspend(Server.INSTANCE, RequestSuspensions.DEFAULT_TIMEOUT);
      List<CompletableFuture<Response>> parked = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        parked.add(begin(server, "PutItem", PUT.formatted(i)));
      }
      assertEquals(0, drain(server, soon()));
      server.backends.services().removeStorage(first.storage());
      first.close();
      try (Sqlite second = Sqlite.inFile(folder.resolve("db"))) {
        server.addInstance(Server.INSTANCE, new FaultyStorage(second.storage(), true), LIMIT);
        hold.close();
        for (CompletableFuture<Response> each : parked) {
          assertEquals(200, status(each), "a call that waited finds a place");
        }
      }
      assertFalse(hold.park(isLast -> true, 1), "a hold that has ended parks nothing");
    }
  }

  @Test
  void callsAreParkedUpToANumberAndASize() {
    try (Sqlite sqlite = Sqlite.inMemory();
        Server server = new Server(sqlite.storage())) {
      server.create("Music", false);
      try (RequestSuspension hold =
          server
              .backends
              .suspensions()
              .suspend(Server.INSTANCE, RequestSuspensions.DEFAULT_TIMEOUT)) {
        for (int i = 0; i < 1_000; i++) {
          assertTrue(hold.park(isLast -> true, 1));
        }
        assertRefused(server);
      }
      try (RequestSuspension hold =
          server
              .backends
              .suspensions()
              .suspend(Server.INSTANCE, RequestSuspensions.DEFAULT_TIMEOUT)) {
        assertTrue(hold.park(isLast -> true, 64 << 20));
        assertRefused(server);
      }
    }
  }

  private static void assertRefused(Server server) {
    String refused = server.fails("PutItem", PUT.formatted("x"));
    assertTrue(
        refused.startsWith(
            "ServiceUnavailable: The bundle of the backend instance 'local' is being replaced, and"
                + " as many requests wait for it as may: 1000, or 64 MB."),
        refused);
  }

  /** Nobody ends the hold, and no service comes: the client gets the retryable error. */
  @Test
  void aHoldEndsByItself() throws Exception {
    try (Sqlite sqlite = Sqlite.inMemory();
        Server server = new Server(sqlite.storage())) {
      server.create("Music", false);
      server.backends.suspensions().suspend(Server.INSTANCE, Duration.ofMillis(50));
      server.backends.services().removeStorage(server.storage);
      CompletableFuture<Response> put = begin(server, "PutItem", PUT.formatted("a"));
      Response answer = put.get(20, TimeUnit.SECONDS);
      assertEquals(503, answer.status());
      assertTrue(
          answer.body().utf8().contains("No backend instance 'local' is running."),
          () -> answer.body().utf8());
    }
  }

  /** A call that came in by another instance, and finds its table on one that is held. */
  @Test
  void aCallThatMeetsAHoldOnItsWayWaitsForTheSuccessor() throws Exception {
    Sqlite first = Sqlite.inFile(folder.resolve("other"));
    try (Sqlite home = Sqlite.inMemory();
        Server server = new Server(home.storage())) {
      server.addInstance("other", first.storage(), LIMIT);
      server.create("other", first.storage(), "Music", false);
      RequestSuspension hold =
          server.backends.suspensions().suspend("other", RequestSuspensions.DEFAULT_TIMEOUT);
      assertEquals(0, server.backends.suspensions().drain("other", soon()));
      CompletableFuture<String> lent =
          CompletableFuture.supplyAsync(
              () -> {
                try (var lease = server.backends.lease("other", soon())) {
                  return lease.properties().name();
                }
              });
      server.backends.services().removeStorage(first.storage());
      first.close();
      assertFalse(lent.isDone(), "there is nothing to lend");
      try (Sqlite second = Sqlite.inFile(folder.resolve("other"))) {
        server.addInstance("other", second.storage(), LIMIT);
        hold.close();
        assertEquals("other", lent.get(10, TimeUnit.SECONDS));
      }
    }
  }

  @Test
  void anEngineThatStopsAnswersWhatIsParked() throws Exception {
    try (Sqlite sqlite = Sqlite.inMemory()) {
      Server server = new Server(sqlite.storage());
      server.create("Music", false);
      server.backends.suspensions().suspend(Server.INSTANCE, RequestSuspensions.DEFAULT_TIMEOUT);
      CompletableFuture<Response> parked = begin(server, "PutItem", PUT.formatted("a"));
      server.close();
      assertEquals(503, status(parked));
    }
  }
}
