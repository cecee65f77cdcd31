package io.stillpoint.support.concurrent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.stillpoint.api.storage.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests which requests run immediately, which are queued, and how they are grouped. */
@Tag("DDB-12")
class RequestBatcherTest {
  private static final int MAX_IN_FLIGHT = 2;

  private record Request(
      String groupKey, String conflictKey, Deadline deadline, CompletableFuture<String> result)
      implements RequestBatcher.Request {
    @Override
    public long bytes() {
      return 1;
    }

    @Override
    public void expire() {
      result.complete("late");
    }

    @Override
    public void fail(Throwable cause) {
      result.complete(cause.getMessage());
    }
  }

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final BlockingQueue<List<Request>> started = new LinkedBlockingQueue<>();
  private final Semaphore mayFinish = new Semaphore(0);
  private final AtomicInteger rejections = new AtomicInteger();
  private final RequestBatcher<Request> batcher =
      new RequestBatcher<>(MAX_IN_FLIGHT, this::execute, this::handle);

  @AfterEach
  void close() {
    mayFinish.release(1000);
    threads.shutdown();
  }

  private void execute(Runnable task) {
    if (rejections.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
      throw new IllegalStateException("no thread");
    }
    threads.execute(task);
  }

  private void handle(List<Request> group) {
    started.add(group);
    mayFinish.acquireUninterruptibly();
    if (group.get(0).conflictKey.equals("broken")) {
      throw new IllegalStateException("broken");
    }
    group.forEach(request -> request.result.complete("made"));
  }

  private Request submit(String groupKey, String conflictKey, Duration timeout) {
    Request request =
        new Request(groupKey, conflictKey, Deadline.after(timeout), new CompletableFuture<>());
    batcher.submit(request);
    return request;
  }

  private Request submit(String groupKey, String conflictKey) {
    return submit(groupKey, conflictKey, Duration.ofMinutes(5));
  }

  private static String result(Request request) throws Exception {
    return request.result.get(20, TimeUnit.SECONDS);
  }

  private List<Request> next() throws InterruptedException {
    List<Request> group = started.poll(20, TimeUnit.SECONDS);
    assertNotNull(group, "no group was started");
    return group;
  }

  /** Starts requests until the group key reaches its in-flight limit. */
  private void saturate(String groupKey) throws InterruptedException {
    for (int i = 0; i < MAX_IN_FLIGHT; i++) {
      Request request = submit(groupKey, "first " + i);
      assertEquals(List.of(request), next(), "a request below the limit starts immediately");
    }
  }

  @Test
  void groupsQueuedRequestsExceptConflictingOnes() throws Exception {
    saturate("a");
    Request one = submit("a", "1");
    Request two = submit("a", "2");
    Request oneAgain = submit("a", "1");
    Request three = submit("a", "3");
    mayFinish.release();
    assertEquals(List.of(one, two, three), next());
    mayFinish.release();
    assertEquals(List.of(oneAgain), next());
    mayFinish.release(2);
    assertEquals("made", result(three));
    assertEquals("made", result(oneAgain));
  }

  @Test
  void startsLoneRequestBesideStalledLargeGroup() throws Exception {
    saturate("a");
    for (int i = 0; i < 64; i++) {
      submit("a", "key " + i);
    }
    mayFinish.release();
    assertEquals(64, next().size());
    Request lone = submit("a", "lone");
    mayFinish.release();
    assertEquals(List.of(lone), next());
  }

  @Test
  void doesNotDelayOtherGroupKeys() throws Exception {
    saturate("a");
    Request queued = submit("a", "1");
    Request admitted = submit("b", "1");
    assertEquals(List.of(admitted), next());
    // The other key's group may take one of these permits.
    mayFinish.release(2);
    assertEquals(List.of(queued), next());
  }

  /** Expiry must not depend on an in-flight group finishing. */
  @Test
  void expiresQueuedRequestAtItsDeadline() throws Exception {
    saturate("a");
    Request late = submit("a", "1", Duration.ofMillis(1));
    Request patient = submit("a", "2");
    assertEquals("late", result(late));
    mayFinish.release();
    assertEquals(List.of(patient), next());
  }

  @Test
  void failsRequestAndFreesCapacityWhenExecutorRejects() throws Exception {
    rejections.set(MAX_IN_FLIGHT);
    for (int i = 0; i < MAX_IN_FLIGHT; i++) {
      assertEquals("no thread", result(submit("a", "1")));
    }
    saturate("a");
  }

  /** A dropped expiry check would never be rescheduled. */
  @Test
  void expiresRequestWhenExecutorRejects() throws Exception {
    saturate("a");
    rejections.set(1);
    assertEquals("late", result(submit("a", "1", Duration.ofMillis(1))));

    assertEquals("late", result(submit("a", "2", Duration.ofMillis(1))));
  }

  @Test
  void freesCapacityWhenHandlerThrows() throws Exception {
    for (int i = 0; i <= MAX_IN_FLIGHT; i++) {
      Request broken = submit("a", "broken");
      assertEquals(List.of(broken), next());
      mayFinish.release();
      assertEquals("broken", result(broken));
    }
  }
}
