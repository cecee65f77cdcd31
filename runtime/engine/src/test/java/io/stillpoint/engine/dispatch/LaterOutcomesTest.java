package io.stillpoint.engine.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.request.Request;
import io.stillpoint.engine.request.Response;
import io.stillpoint.engine.write.Commits;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The same on a backend that answers commits later, so that no thread waits for them. */
class LaterOutcomesTest extends OutcomesTest {
  @Override
  boolean commitMayBlock() {
    return false;
  }

  private CompletableFuture<Response> begin(Server server, String operation, String body) {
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
    return answer.get(10, TimeUnit.SECONDS).status();
  }

  @Test
  @Tag("DDB-11")
  void writesUnderWayTakeNoThreadAndAnUpdateOfTheirKeyWaitsForThem() throws Exception {
    CountDownLatch held = new CountDownLatch(1);
    storage.onCommit =
        (real, batch, deadline) -> {
          await(held);
          return Commits.commit(real, batch, deadline);
        };
    List<CompletableFuture<Response>> puts = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      puts.add(begin(server, "PutItem", PUT));
    }
    until("three commits are under way", () -> storage.commits.get() == 3);
    assertEquals(0, workers(), "no thread waits for a commit");
    CompletableFuture<Response> update = begin(server, "UpdateItem", ADD);
    until("the update lines up on a thread of its own", () -> workers() == 1);
    assertTrue(!update.isDone(), "the update waits for the puts of its key");
    held.countDown();
    for (CompletableFuture<Response> put : puts) {
      assertEquals(200, status(put));
    }
    assertEquals(200, status(update));
    assertEquals("{'Item':{'h':{'S':'a'},'v':{'N':'2'}}}", server.ok("GetItem", GET));
    assertEquals(0, server.backends.bulkhead(Server.INSTANCE).inFlight(), "every place is free");
  }

  @Test
  void readsUnderWayTakeNoThread() throws Exception {
    server.ok("PutItem", PUT);
    CountDownLatch held = new CountDownLatch(1);
    AtomicInteger reads = new AtomicInteger();
    storage.beforeRead =
        real -> {
          reads.incrementAndGet();
          await(held);
        };
    List<CompletableFuture<Response>> gets = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      gets.add(begin(server, "GetItem", GET));
    }
    until("three reads are under way", () -> reads.get() == 3);
    assertEquals(0, workers(), "no thread waits for a read");
    held.countDown();
    for (CompletableFuture<Response> get : gets) {
      assertEquals(200, status(get));
    }
    assertEquals(0, server.backends.bulkhead(Server.INSTANCE).inFlight(), "every place is free");
  }

  @Test
  void aBackendThatNeverAnswersIsA500SoonAfterTheDeadline() throws Exception {
    CountDownLatch held = new CountDownLatch(1);
    storage.onCommit =
        (real, batch, deadline) -> {
          await(held);
          return CommitOutcome.Applied.WITHOUT_OLD;
        };
    Server hasty = new Server(storage, Duration.ofMillis(100), InstantSource.system());
    hasty.tables.update(table, Server.INSTANCE);
    assertEquals(500, status(begin(hasty, "PutItem", PUT)));
    assertEquals(0, hasty.backends.bulkhead(Server.INSTANCE).inFlight(), "its place is free");
    held.countDown();
    hasty.close();
  }

  @Test
  @Tag("DDB-11")
  void anEngineThatStopsAnswersWhatIsUnderWayAndRefusesTheRest() throws Exception {
    CountDownLatch held = new CountDownLatch(1);
    storage.onCommit =
        (real, batch, deadline) -> {
          await(held);
          return Commits.commit(real, batch, deadline);
        };
    CompletableFuture<Response> put = begin(server, "PutItem", PUT);
    CompletableFuture<Void> closed = CompletableFuture.runAsync(server::close);
    until("requests are refused", () -> begin(server, "GetItem", GET).join().status() == 503);
    held.countDown();
    closed.get(10, TimeUnit.SECONDS);
    assertEquals(200, status(put));
  }

  private static void until(String what, BooleanSupplier holds) {
    Deadline deadline = Deadline.after(Duration.ofSeconds(10));
    while (!holds.getAsBoolean()) {
      assertTrue(!deadline.hasPassed(), () -> "not within 10 s: " + what);
      Thread.onSpinWait();
    }
  }

  /** Threads that run calls of an engine. */
  private static long workers() {
    return Thread.getAllStackTraces().entrySet().stream()
        .filter(thread -> thread.getKey().getName().startsWith("stillpoint-call-"))
        .filter(
            thread ->
                List.of(thread.getValue()).stream()
                    .anyMatch(frame -> frame.getClassName().endsWith("Dispatcher$UnderWay")))
        .count();
  }
}
