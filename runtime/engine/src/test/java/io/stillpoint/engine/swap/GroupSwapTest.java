package io.stillpoint.engine.swap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.dispatch.Client;
import io.stillpoint.engine.testing.TestBackend;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that tables written in the same transactions move together and end up on one instance. */
@Tag("RT-5")
class GroupSwapTest {
  private static final String FIRST = "Customers";
  private static final String LAST = "Orders";
  private static final List<String> BOTH = List.of(FIRST, LAST);
  private static final Pattern VALUE = Pattern.compile("'v':\\{'S':'(\\d+)'}");

  @TempDir Path folder;

  private final Map<String, TestBackend> instances = new LinkedHashMap<>();
  private volatile BiConsumer<String, SwapStep> onStep = (table, step) -> {};
  private SwapServer server;

  @BeforeEach
  void start() {
    instances.put("local", TestBackend.inMemory());
    instances.put("left", TestBackend.inFile(folder.resolve("left.db")));
    instances.put("right", TestBackend.inFile(folder.resolve("right.db")));
    server = new SwapServer(instances, (table, step) -> onStep.accept(table, step));
    BOTH.forEach(server::create);
    server.client.ok("TransactWriteItems", write(1, "0"));
  }

  @AfterEach
  void stop() {
    onStep = (table, step) -> {};
    server.close();
    instances.values().forEach(TestBackend::close);
  }

  private static String write(int key, String value) {
    return "{'TransactItems':[{'Put':"
        + SwapServer.putRequest(FIRST, key, value)
        + "},{'Put':"
        + SwapServer.putRequest(LAST, key, value)
        + "}]}";
  }

  private static String read(int key) {
    String get = "{'Get':{'TableName':'%s','Key':{'h':{'S':'h%d'},'r':{'N':'%d'}}}}";
    return "{'TransactItems':["
        + get.formatted(FIRST, key % 7, key)
        + ","
        + get.formatted(LAST, key % 7, key)
        + "]}";
  }

  private void swap(List<String> tables) {
    server.swaps.begin(SwapServer.ACCOUNT, tables, "right", false);
  }

  private void awaitTogether(String instance) {
    awaitTogether(BOTH, instance);
  }

  private void awaitTogether(List<String> tables, String instance) {
    SwapServer.await(
        () -> "all tables are settled on " + instance + ": " + server.swaps.list(),
        () ->
            tables.stream()
                .allMatch(
                    table ->
                        server.status(table).isSettled()
                            && server.status(table).servingInstance().equals(instance)));
    tables.forEach(table -> assertEquals(instance, server.servedBy(table)));
  }

  /** A transaction cannot span instances. */
  @Test
  void movesRelatedTablesOnlyTogether() {
    for (String one : BOTH) {
      AdminException error =
          assertThrows(AdminException.class, () -> swap(List.of(one)), "[RT-5/colocated]");
      String other = one.equals(LAST) ? FIRST : LAST;
      assertTrue(error.getMessage().contains("together with '" + other), error::getMessage);
    }
    assertEquals(BOTH, server.swaps.group(SwapServer.ACCOUNT, "shop"));
    String between = transactBetweenCutovers();
    assertTrue(between.startsWith("ServiceUnavailable"), between);
    assertTrue(between.contains("temporarily on different instances during a swap"), between);
    server.client.ok("TransactWriteItems", write(1, "2"));
    awaitTogether("right");
    assertThrows(AdminException.class, () -> server.swaps.back(SwapServer.ACCOUNT, List.of(LAST)));
    server.swaps.back(SwapServer.ACCOUNT, BOTH);
    awaitTogether("left");
    server.client.ok("TransactWriteItems", write(1, "3"));
  }

  /** Returns the error of a transaction sent when only the first table has cut over. */
  private String transactBetweenCutovers() {
    CompletableFuture<String> response = new CompletableFuture<>();
    blockLastTable(
        response,
        () -> response.complete(server.client.fails("TransactWriteItems", write(1, "1"))),
        SwapStep.SERVING);
    swap(BOTH);
    awaitTogether("right");
    onStep = (table, step) -> {};
    return response.join();
  }

  /**
   * Blocks the last table just before cutover until {@code done} completes, and runs {@code then}
   * when the first table reaches the given step.
   */
  private void blockLastTable(CompletableFuture<?> done, Runnable then, SwapStep at) {
    AtomicInteger catchUps = new AtomicInteger();
    onStep =
        (table, step) -> {
          if (table.equals(FIRST) && step == at) {
            then.run();
          } else if (table.equals(LAST) && step == SwapStep.VERIFIED && catchUps.get() == 0) {
            // Become ready last, so that this table's announcement releases the first table.
            awaitFirstWaits();
            catchUps.set(1);
          } else if (table.equals(LAST)
              && step == SwapStep.CAUGHT_UP
              && catchUps.get() > 0
              && catchUps.getAndIncrement() > 1) {
            // The previous step announced readiness.
            done.join();
          }
        };
  }

  @Test
  void delaysCutoverUntilRelatedTablesAreReady() throws Exception {
    CountDownLatch verified = new CountDownLatch(1);
    CountDownLatch waited = new CountDownLatch(1);
    AtomicBoolean pausedAlone = new AtomicBoolean();
    onStep =
        (table, step) -> {
          if (table.equals(LAST) && step == SwapStep.CREATED) {
            awaitLatch(waited);
          } else if (table.equals(FIRST) && step == SwapStep.VERIFIED) {
            verified.countDown();
          } else if (table.equals(FIRST) && step == SwapStep.PAUSED && waited.getCount() > 0) {
            pausedAlone.set(true);
          }
        };
    swap(BOTH);
    awaitLatch(verified);
    SwapServer.await(
        "the status reports the wait",
        () ->
            pausedAlone.get()
                || server.status(FIRST).problem().contains("until 'Orders' is ready"));
    assertFalse(
        pausedAlone.get(),
        "[RT-5/cutover-barrier] cutover started before the related table was ready");
    try (SwapServer second = new SwapServer(instances, (table, step) -> {})) {
      SwapServer.await(
          "[RT-5/waits] another server reports the wait too",
          () -> second.status(FIRST).problem().contains("until 'Orders' is ready"));
    }
    server.client.ok("TransactWriteItems", write(1, "1"));
    waited.countDown();
    awaitTogether("right");
  }

  /** Jobs blocked at the cutover barrier must not keep the remaining jobs from running. */
  @Test
  void movesGroupLargerThanJobLimit() {
    List<String> many = IntStream.rangeClosed(1, 9).mapToObj(i -> "Order" + i).toList();
    many.forEach(server::create);
    server.client.ok(
        "TransactWriteItems",
        many.stream()
            .map(table -> "{'Put':" + SwapServer.putRequest(table, 1, "0") + "}")
            .collect(Collectors.joining(",", "{'TransactItems':[", "]}")));
    swap(many);
    awaitTogether(many, "right");
  }

  private void awaitFirstWaits() {
    SwapServer.await(
        "the first waits for the last",
        () -> server.status(FIRST).problem().contains("until 'Orders' is ready"));
  }

  /** After a crash or a database failure, a table that was ready must be verified again. */
  @Test
  void waitsForRelatedTableToBeReverified() {
    CountDownLatch last = new CountDownLatch(1);
    CountDownLatch first = new CountDownLatch(1);
    AtomicBoolean fails = new AtomicBoolean();
    AtomicBoolean pausedAlone = new AtomicBoolean();
    onStep =
        (table, step) -> {
          if (table.equals(LAST) && step == SwapStep.CREATED) {
            awaitLatch(last);
          } else if (table.equals(LAST) && step == SwapStep.PAUSED && first.getCount() > 0) {
            pausedAlone.set(true);
          } else if (table.equals(FIRST) && step == SwapStep.CAUGHT_UP && fails.get()) {
            last.countDown();
            throw new TransientException("injected by the test");
          } else if (table.equals(FIRST) && step == SwapStep.CREATED && fails.get()) {
            awaitLatch(first);
            fails.set(false);
          }
        };
    swap(BOTH);
    awaitFirstWaits();
    fails.set(true);
    SwapServer.await(
        "the last waits for the first",
        () ->
            pausedAlone.get()
                || server.status(LAST).problem().contains("until 'Customers' is ready"));
    assertFalse(
        pausedAlone.get(),
        "[RT-5/cutover-barrier] cutover started before the related table was ready");
    first.countDown();
    awaitTogether("right");
  }

  /** A stalled server is indistinguishable from a crashed one until its lease expires. */
  @Test
  void waitsForRelatedTableWithStalledJob() {
    CountDownLatch last = new CountDownLatch(1);
    CountDownLatch first = new CountDownLatch(1);
    AtomicBoolean stalled = new AtomicBoolean();
    AtomicBoolean pausedAlone = new AtomicBoolean();
    onStep =
        (table, step) -> {
          if (table.equals(LAST) && step == SwapStep.CREATED) {
            awaitLatch(last);
          } else if (table.equals(LAST) && step == SwapStep.PAUSED && first.getCount() > 0) {
            pausedAlone.set(true);
          } else if (table.equals(FIRST) && step == SwapStep.CAUGHT_UP && stalled.get()) {
            last.countDown();
            awaitLatch(first);
          }
        };
    swap(BOTH);
    awaitFirstWaits();
    stalled.set(true);
    SwapServer.await(
        "the last waits for the first",
        () ->
            pausedAlone.get()
                || server.status(LAST).problem().contains("until 'Customers' is ready"));
    assertFalse(
        pausedAlone.get(),
        "[RT-5/cutover-barrier] cutover started before the related table was ready");
    first.countDown();
    awaitTogether("right");
  }

  @Test
  void recreatesTargetLostAtCutoverBarrier() {
    CountDownLatch last = new CountDownLatch(1);
    onStep =
        (table, step) -> {
          if (table.equals(LAST) && step == SwapStep.CREATED) {
            awaitLatch(last);
          }
        };
    swap(BOTH);
    awaitFirstWaits();
    server.loseTable("right", FIRST);
    last.countDown();
    awaitTogether("right");
    assertTrue(server.get(FIRST, 1).contains("'v':{'S':'0'}"), "[RT-5/lost-copy]");
  }

  private static void awaitLatch(CountDownLatch latch) {
    try {
      assertTrue(latch.await(30, TimeUnit.SECONDS), "the latch was not released within 30 s");
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  /** The abort arrives after the first table's cutover and before the second's. */
  @Test
  void keepsTablesTogetherOnAbortBetweenCutovers() {
    CompletableFuture<Void> aborted = new CompletableFuture<>();
    blockLastTable(
        aborted,
        () -> {
          if (!aborted.isDone()) {
            assertThrows(
                AdminException.class,
                () -> server.swaps.abort(SwapServer.ACCOUNT, List.of(LAST)),
                "[RT-5/colocated] aborting only one table is rejected");
            server.swaps.abort(SwapServer.ACCOUNT, BOTH);
            aborted.complete(null);
          }
        },
        SwapStep.MOVED);
    swap(BOTH);
    aborted.join();
    SwapServer.await(
        "both swaps are settled",
        () -> BOTH.stream().allMatch(table -> server.status(table).isSettled()));
    assertEquals(
        server.servedBy(FIRST),
        server.servedBy(LAST),
        () -> "[RT-5/colocated] " + server.swaps.list());
    server.client.ok("TransactWriteItems", write(1, "1"));
  }

  /** Each transaction either applies completely or fails with a 503 and has no effect. */
  @Test
  void keepsTransactionsAtomicDuringSwap() throws Exception {
    ExecutorService clients = Executors.newCachedThreadPool();
    AtomicBoolean stopped = new AtomicBoolean();
    try {
      List<Future<Integer>> writers = new ArrayList<>();
      for (int key = 1; key <= 3; key++) {
        int writerKey = key;
        server.client.ok("TransactWriteItems", write(writerKey, "0"));
        writers.add(clients.submit(() -> writeUntilStopped(writerKey, stopped)));
      }
      Future<Integer> reader = clients.submit(() -> readUntilStopped(stopped));
      swap(BOTH);
      awaitTogether("right");
      server.swaps.back(SwapServer.ACCOUNT, BOTH);
      awaitTogether("left");
      stopped.set(true);
      assertTrue(reader.get(30, TimeUnit.SECONDS) > 0, "transactions were read meanwhile");
      for (int key = 1; key <= 3; key++) {
        int last = writers.get(key - 1).get(30, TimeUnit.SECONDS);
        assertTrue(last > 0, "transactions were acknowledged meanwhile");
        assertEquals(
            List.of(last, last),
            values(server.client.ok("TransactGetItems", read(key))),
            "[RT-5/atomic] both tables have the last acknowledged value");
      }
    } finally {
      stopped.set(true);
      clients.shutdownNow();
    }
  }

  /** Writes increasing numbers to both tables and returns the last one acknowledged. */
  private int writeUntilStopped(int key, AtomicBoolean stopped) {
    int acknowledged = 0;
    for (int number = 1; !stopped.get(); number++) {
      if (succeeded(server.client.send("TransactWriteItems", write(key, "" + number)))) {
        acknowledged = number;
      }
    }
    return acknowledged;
  }

  /** Reads the first writer's items repeatedly and returns the number of successful reads. */
  private int readUntilStopped(AtomicBoolean stopped) {
    int reads = 0;
    while (!stopped.get()) {
      Client.Reply response = server.client.send("TransactGetItems", read(1));
      if (succeeded(response)) {
        List<Integer> values = values(response.text().replace('"', '\''));
        assertEquals(
            values.get(0), values.get(1), "[RT-5/atomic] a reader saw a partial transaction");
        reads++;
      }
    }
    return reads;
  }

  /** Returns true for 200 and false for 503. Any other status fails the test. */
  private static boolean succeeded(Client.Reply response) {
    assertTrue(response.status() == 200 || response.status() == 503, response::text);
    return response.status() == 200;
  }

  private static List<Integer> values(String response) {
    return VALUE.matcher(response).results().map(found -> Integer.valueOf(found.group(1))).toList();
  }
}
