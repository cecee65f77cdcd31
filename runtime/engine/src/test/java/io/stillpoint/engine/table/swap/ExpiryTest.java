package io.stillpoint.engine.table.swap;

import static io.stillpoint.engine.testing.Waits.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.backend.InstanceState;
import io.stillpoint.engine.item.write.Commits;
import io.stillpoint.engine.job.JobAdmin;
import io.stillpoint.engine.table.ttl.ExpiryService;
import io.stillpoint.engine.testing.TestBackend;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests TTL under concurrent writes, swaps and changes of server. */
@Tag("DDB-6")
class ExpiryTest {
  private static final String TABLE = "Sessions";
  private static final int EXPIRY_INDEX = SwapServer.INDEX + 1;
  private final long now = Instant.now().getEpochSecond();
  private final Map<String, TestBackend> instances =
      Map.of(
          "local",
          TestBackend.inMemory(),
          "left",
          TestBackend.inMemory(),
          "right",
          TestBackend.inMemory());
  private SwapServer server = new SwapServer(instances, (table, step) -> {});

  @AfterEach
  void stop() {
    server.close();
    instances.values().forEach(TestBackend::close);
  }

  private void setTtl(boolean enabled) {
    setTtl(TABLE, enabled);
  }

  private void setTtl(String table, boolean enabled) {
    server.client.ok(
        "UpdateTimeToLive",
        "{'TableName':'%s','TimeToLiveSpecification':{'AttributeName':'t','Enabled':%s}}"
            .formatted(table, enabled));
    await(
        "the backfill is complete",
        () ->
            !server
                .client
                .ok("DescribeTimeToLive", "{'TableName':'%s'}".formatted(table))
                .contains("ENABLING"));
  }

  private void put(int key, long lifetime) {
    server.client.ok(
        "PutItem",
        "{'TableName':'Sessions','Item':{'h':{'S':'h%d'},'r':{'N':'%d'},'g':{'S':'g'},'t':{'N':'%d'}}}"
            .formatted(key % 7, key, now + lifetime));
  }

  private void awaitExpired(int key) {
    server.clock.advanceUntil(
        "item " + key + " has expired", () -> server.get(TABLE, key).equals("{}"));
  }

  /**
   * Runs an action between the sweep's read of an item and its commit. Completes after that commit.
   */
  private CompletableFuture<CommitOutcome> beforeFirstDeletion(Runnable action) {
    StorageEngine storage = instances.get("left").storage();
    CompletableFuture<CommitOutcome> outcome = new CompletableFuture<>();
    interceptLeft((proxy, method, arguments) -> {
      if (method.getName().equals("commit")
          && arguments[0] instanceof Batch batch
          && batch.changes().get(0).kind() == Change.Kind.DELETE
          && !outcome.isDone()) {
        action.run();
        outcome.complete(Commits.commit(storage, batch, Deadline.after(SwapServer.TIMEOUT)));
        return outcome;
      }
      return forwardToLeft(method, arguments);
    });
    return outcome;
  }

  private Object forwardToLeft(Method method, Object[] arguments) throws Throwable {
    try {
      return method.invoke(instances.get("left").storage(), arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  /** Restarts the server with a proxy in front of the instance "left". */
  private void interceptLeft(InvocationHandler handler) {
    server.close();
    // The server must not register the unwrapped storage, but needs it to inspect tables.
    Map<String, TestBackend> known = new HashMap<>(Map.of("local", instances.get("local")));
    server = new SwapServer(known, (table, step) -> {});
    known.putAll(instances);
    server
        .backends
        .services()
        .addStorage(
            (StorageEngine)
                Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {StorageEngine.class}, handler),
            SwapServer.properties("left"));
    await(
        "the instance serves",
        () -> server.backends.instances().stream().allMatch(InstanceState::isServing));
  }

  @Test
  void expiresItemsWhileAnotherInstanceHangs() throws Exception {
    CountDownLatch hanging = new CountDownLatch(2);
    CountDownLatch resume = new CountDownLatch(1);
    AtomicBoolean slow = new AtomicBoolean();
    interceptLeft((proxy, method, arguments) -> {
      if (slow.get()
          && method.getName().equals("range")
          && ((RangeRequest) arguments[0]).space() == EXPIRY_INDEX) {
        hanging.countDown();
        resume.await();
      }
      return forwardToLeft(method, arguments);
    });
    server
        .backends
        .services()
        .addStorage(instances.get("right").storage(), SwapServer.properties("right"));
    List<String> tables = List.of(TABLE, "Slow1", "Slow2");
    tables.forEach(server::create);
    server.swap(TABLE, "right");
    server.awaitState(TABLE, "CUT_OVER");
    server.finish(TABLE);
    tables.forEach(table -> setTtl(table, true));
    slow.set(true);
    try {
      assertTrue(hanging.await(1, TimeUnit.MINUTES));
      put(1, -1);
      awaitExpired(1);
    } finally {
      resume.countDown();
    }
  }

  @Test
  void keepsItemThatIsExtendedDuringItsDeletion() throws Exception {
    CompletableFuture<CommitOutcome> deletion = beforeFirstDeletion(() -> put(1, 3600));
    server.create(TABLE);
    setTtl(true);
    put(1, -1);
    assertInstanceOf(CommitOutcome.Mismatch.class, deletion.get(1, TimeUnit.MINUTES));
    put(2, -1);
    awaitExpired(2);
    assertNotEquals("{}", server.get(TABLE, 1), "[DDB-6/extended] the item was deleted");
    assertEquals(1, server.dump("left", TABLE, EXPIRY_INDEX).size());
  }

  @Test
  void keepsItemIfTtlIsDisabledDuringItsDeletion() throws Exception {
    CompletableFuture<CommitOutcome> deletion = beforeFirstDeletion(() -> setTtl(false));
    server.create(TABLE);
    setTtl(true);
    put(1, -1);
    assertInstanceOf(CommitOutcome.Stale.class, deletion.get(1, TimeUnit.MINUTES));
    server.clock.advanceUntil(
        "the job has ended",
        () ->
            server.deployment.get(JobAdmin.class).list().stream()
                .noneMatch(job -> job.kind().equals("ttl")));
    assertNotEquals("{}", server.get(TABLE, 1));
    assertFalse(server.stored("left", TABLE).spaces().contains(EXPIRY_INDEX));
  }

  @Test
  @Tag("RT-5")
  void movesExpiryIndexWithItsTable() {
    server.create(TABLE);
    IntStream.range(0, 40).forEach(key -> put(key, 3600));
    setTtl(true);
    server.swap(TABLE, "right");
    IntStream.range(0, 20).forEach(key -> put(key, key < 10 ? -1 : 7200));
    server.awaitState(TABLE, "CUT_OVER");
    server.finish(TABLE);
    assertTrue(
        server.dump("right", TABLE, EXPIRY_INDEX).size() >= 30, "[DDB-6/swap] entries were lost");
    put(10, -1);
    IntStream.rangeClosed(0, 10).forEach(this::awaitExpired);
    for (int space : List.of(Spaces.ITEMS, SwapServer.INDEX, EXPIRY_INDEX)) {
      assertEquals(29, server.dump("right", TABLE, space).size(), "[DDB-6/swap] space " + space);
    }
  }

  @Test
  @Tag("NET-2")
  void deletesSeveralBatchesAtOnceWhenBehind() throws Exception {
    CountDownLatch calls = new CountDownLatch(3);
    interceptLeft((proxy, method, arguments) -> {
      if (method.getName().equals("range")
          && ((RangeRequest) arguments[0]).space() == EXPIRY_INDEX
          && calls.getCount() < 3) {
        // After the first deletion, no read returns until two have begun.
        calls.countDown();
        calls.await();
      } else if (method.getName().equals("commit") && isExpiry((Batch) arguments[0])) {
        calls.countDown();
      }
      return forwardToLeft(method, arguments);
    });
    server.create(TABLE);
    IntStream.range(0, 800).forEach(key -> put(key, 3600));
    setTtl(true);

    server.clock.advance(Duration.ofHours(2));

    assertTrue(calls.await(1, TimeUnit.MINUTES), "the batches ran one after another");
    await("all items have expired", () -> server.dump("left", TABLE, Spaces.ITEMS).isEmpty());
  }

  @Test
  @Tag("NET-2")
  void reportsLagUntilDeletionsSucceed() {
    AtomicBoolean failing = new AtomicBoolean(true);
    interceptLeft((proxy, method, arguments) ->
        failing.get() && method.getName().equals("commit") && isExpiry((Batch) arguments[0])
            ? CompletableFuture.completedFuture(new CommitOutcome.Transient("injected"))
            : forwardToLeft(method, arguments));
    server.create(TABLE);
    setTtl(true);
    put(1, 3600);
    server.clock.advanceUntil(
        "the table has a sweep",
        () -> !server.deployment.get(ExpiryService.class).lags().isEmpty());

    server.clock.advance(Duration.ofHours(3));
    server.clock.advanceUntil("the lag shows", () -> lag().toHours() > 0);
    failing.set(false);

    server.clock.advanceUntil("the lag has gone", () -> lag().toHours() == 0);
    awaitExpired(1);
  }

  private static boolean isExpiry(Batch batch) {
    return batch.changes().stream()
        .anyMatch(each -> each.space() == EXPIRY_INDEX && each.kind() == Change.Kind.DELETE);
  }

  private Duration lag() {
    return server.deployment.get(ExpiryService.class).lags().values().stream()
        .reduce(Duration.ZERO, Duration::plus);
  }

  @Test
  void continuesOnAnotherServer() {
    server.create(TABLE);
    setTtl(true);
    SwapServer first = server;
    try (first) {
      server = new SwapServer(instances, (table, step) -> {});
      put(1, -1);
      awaitExpired(1);
    }
    put(2, -1);

    awaitExpired(2);
  }
}
