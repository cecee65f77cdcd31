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

/** Tables that transactions write to together move together, and are never parted for good. */
@Tag("RT-5")
class GroupSwapTest {
  private static final String FIRST = "Customers";
  private static final String LAST = "Orders";
  private static final List<String> BOTH = List.of(FIRST, LAST);
  private static final Pattern VALUE = Pattern.compile("'v':\\{'S':'(\\d+)'}");

  @TempDir Path folder;

  private final Map<String, TestBackend> instances = new LinkedHashMap<>();
  private volatile BiConsumer<String, SwapStep> reached = (table, step) -> {};
  private SwapServer server;

  @BeforeEach
  void start() {
    instances.put("local", TestBackend.inMemory());
    instances.put("left", TestBackend.inFile(folder.resolve("left.db")));
    instances.put("right", TestBackend.inFile(folder.resolve("right.db")));
    server = new SwapServer(instances, (table, step) -> reached.accept(table, step));
    BOTH.forEach(server::create);
    server.client.ok("TransactWriteItems", write(1, "0"));
  }

  @AfterEach
  void stop() {
    reached = (table, step) -> {};
    server.close();
    instances.values().forEach(TestBackend::close);
  }

  private static String write(int key, String value) {
    return "{'TransactItems':[{'Put':"
        + SwapServer.putOf(FIRST, key, value)
        + "},{'Put':"
        + SwapServer.putOf(LAST, key, value)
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
                            && server.status(table).from().equals(instance)));
    tables.forEach(table -> assertEquals(instance, server.servedBy(table)));
  }

  /** One transaction is possible on one instance only. */
  @Test
  void tablesThatTransactionsJoinGoTogether() {
    for (String one : BOTH) {
      AdminException refusal =
          assertThrows(AdminException.class, () -> swap(List.of(one)), "[RT-5/parted]");
      String other = one.equals(LAST) ? FIRST : LAST;
      assertTrue(refusal.getMessage().contains("together with '" + other), refusal::getMessage);
    }
    assertEquals(BOTH, server.swaps.group(SwapServer.ACCOUNT, "shop"));
    String between = swapWithATransactionBetween();
    assertTrue(between.startsWith("ServiceUnavailable"), between);
    assertTrue(between.contains("one after the other"), between);
    server.client.ok("TransactWriteItems", write(1, "2"));
    awaitTogether("right");
    assertThrows(AdminException.class, () -> server.swaps.back(SwapServer.ACCOUNT, List.of(LAST)));
    server.swaps.back(SwapServer.ACCOUNT, BOTH);
    awaitTogether("left");
    server.client.ok("TransactWriteItems", write(1, "3"));
  }

  /** What a transaction is answered when the first table has changed sides, and the other not. */
  private String swapWithATransactionBetween() {
    CompletableFuture<String> answer = new CompletableFuture<>();
    holdLast(
        answer,
        () -> answer.complete(server.client.fails("TransactWriteItems", write(1, "1"))),
        SwapStep.SERVING);
    swap(BOTH);
    awaitTogether("right");
    reached = (table, step) -> {};
    return answer.join();
  }

  /** Has the last table, ready to change sides, wait until the first one is at a step. */
  private void holdLast(CompletableFuture<?> done, Runnable then, SwapStep at) {
    AtomicInteger looks = new AtomicInteger();
    reached =
        (table, step) -> {
          if (table.equals(FIRST) && step == at) {
            then.run();
          } else if (table.equals(LAST) && step == SwapStep.VERIFIED && looks.get() == 0) {
            // So that it is the last, and the first knows all once it says that it is ready.
            awaitFirstWaits();
            looks.set(1);
          } else if (table.equals(LAST)
              && step == SwapStep.CAUGHT_UP
              && looks.get() > 0
              && looks.getAndIncrement() > 1) {
            // At the look before it has said that it is ready.
            done.join();
          }
        };
  }

  @Test
  void aTableWaitsForThoseThatGoWithIt() throws Exception {
    CountDownLatch verified = new CountDownLatch(1);
    CountDownLatch waited = new CountDownLatch(1);
    AtomicBoolean alone = new AtomicBoolean();
    reached =
        (table, step) -> {
          if (table.equals(LAST) && step == SwapStep.CREATED) {
            awaitLatch(waited);
          } else if (table.equals(FIRST) && step == SwapStep.VERIFIED) {
            verified.countDown();
          } else if (table.equals(FIRST) && step == SwapStep.PAUSED && waited.getCount() > 0) {
            alone.set(true);
          }
        };
    swap(BOTH);
    awaitLatch(verified);
    SwapServer.await(
        "it says what it waits for",
        () -> alone.get() || server.status(FIRST).problem().contains("until 'Orders' is ready"));
    assertFalse(alone.get(), "[RT-5/alone] it did not wait");
    try (SwapServer second = new SwapServer(instances, (table, step) -> {})) {
      SwapServer.await(
          "[RT-5/waits] another server says it too",
          () -> second.status(FIRST).problem().contains("until 'Orders' is ready"));
    }
    server.client.ok("TransactWriteItems", write(1, "1"));
    waited.countDown();
    awaitTogether("right");
  }

  /** Those that wait for others keep none of them from being worked on. */
  @Test
  void moreTablesThanAServerWorksOnAtOnceGoTogether() {
    List<String> many = IntStream.rangeClosed(1, 9).mapToObj(i -> "Order" + i).toList();
    many.forEach(server::create);
    server.client.ok(
        "TransactWriteItems",
        many.stream()
            .map(table -> "{'Put':" + SwapServer.putOf(table, 1, "0") + "}")
            .collect(Collectors.joining(",", "{'TransactItems':[", "]}")));
    swap(many);
    awaitTogether(many, "right");
  }

  private void awaitFirstWaits() {
    SwapServer.await(
        "the first waits for the last",
        () -> server.status(FIRST).problem().contains("until 'Orders' is ready"));
  }

  /** Its server died, or a database did not answer: it has to be verified again. */
  @Test
  void aTableThatWasReadyAndBeginsAgainIsWaitedFor() {
    CountDownLatch last = new CountDownLatch(1);
    CountDownLatch first = new CountDownLatch(1);
    AtomicBoolean fails = new AtomicBoolean();
    AtomicBoolean alone = new AtomicBoolean();
    reached =
        (table, step) -> {
          if (table.equals(LAST) && step == SwapStep.CREATED) {
            awaitLatch(last);
          } else if (table.equals(LAST) && step == SwapStep.PAUSED && first.getCount() > 0) {
            alone.set(true);
          } else if (table.equals(FIRST) && step == SwapStep.CAUGHT_UP && fails.get()) {
            last.countDown();
            throw new TransientException("of this test");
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
        () -> alone.get() || server.status(LAST).problem().contains("until 'Customers' is ready"));
    assertFalse(alone.get(), "[RT-5/alone] it did not wait");
    first.countDown();
    awaitTogether("right");
  }

  /** It may have died: nobody knows before its lease has ended. */
  @Test
  void aTableWhoseServerSaysNothingMoreIsWaitedFor() {
    CountDownLatch last = new CountDownLatch(1);
    CountDownLatch first = new CountDownLatch(1);
    AtomicBoolean stands = new AtomicBoolean();
    AtomicBoolean alone = new AtomicBoolean();
    reached =
        (table, step) -> {
          if (table.equals(LAST) && step == SwapStep.CREATED) {
            awaitLatch(last);
          } else if (table.equals(LAST) && step == SwapStep.PAUSED && first.getCount() > 0) {
            alone.set(true);
          } else if (table.equals(FIRST) && step == SwapStep.CAUGHT_UP && stands.get()) {
            last.countDown();
            awaitLatch(first);
          }
        };
    swap(BOTH);
    awaitFirstWaits();
    stands.set(true);
    SwapServer.await(
        "the last waits for the first",
        () -> alone.get() || server.status(LAST).problem().contains("until 'Customers' is ready"));
    assertFalse(alone.get(), "[RT-5/alone] it did not wait");
    first.countDown();
    awaitTogether("right");
  }

  @Test
  void aCopyThatIsLostWhileItsTableWaitsIsMadeAgain() {
    CountDownLatch last = new CountDownLatch(1);
    reached =
        (table, step) -> {
          if (table.equals(LAST) && step == SwapStep.CREATED) {
            awaitLatch(last);
          }
        };
    swap(BOTH);
    awaitFirstWaits();
    server.lose("right", FIRST);
    last.countDown();
    awaitTogether("right");
    assertTrue(server.get(FIRST, 1).contains("'v':{'S':'0'}"), "[RT-5/lost-copy]");
  }

  private static void awaitLatch(CountDownLatch latch) {
    try {
      assertTrue(latch.await(30, TimeUnit.SECONDS), "waited 30 s in vain");
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  /** The first table has just changed sides: too late for it, and not for the other. */
  @Test
  void anAbortBetweenTwoSwitchesPartsNothing() {
    CompletableFuture<Void> aborted = new CompletableFuture<>();
    holdLast(
        aborted,
        () -> {
          if (!aborted.isDone()) {
            assertThrows(
                AdminException.class,
                () -> server.swaps.abort(SwapServer.ACCOUNT, List.of(LAST)),
                "[RT-5/parted] an abort of one");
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
        () -> "[RT-5/parted] " + server.swaps.list());
    server.client.ok("TransactWriteItems", write(1, "1"));
  }

  /** Each transaction is whole, those that were refused have left nothing, and no other error. */
  @Test
  void transactionsUnderWayAreWholeOrRefused() throws Exception {
    ExecutorService clients = Executors.newCachedThreadPool();
    AtomicBoolean over = new AtomicBoolean();
    try {
      List<Future<Integer>> writers = new ArrayList<>();
      for (int key = 1; key <= 3; key++) {
        int mine = key;
        server.client.ok("TransactWriteItems", write(mine, "0"));
        writers.add(clients.submit(() -> writeOn(mine, over)));
      }
      Future<Integer> reader = clients.submit(() -> readOn(over));
      swap(BOTH);
      awaitTogether("right");
      server.swaps.back(SwapServer.ACCOUNT, BOTH);
      awaitTogether("left");
      over.set(true);
      assertTrue(reader.get(30, TimeUnit.SECONDS) > 0, "transactions were read meanwhile");
      for (int key = 1; key <= 3; key++) {
        int last = writers.get(key - 1).get(30, TimeUnit.SECONDS);
        assertTrue(last > 0, "transactions were acknowledged meanwhile");
        assertEquals(
            List.of(last, last),
            values(server.client.ok("TransactGetItems", read(key))),
            "[RT-5/whole] what was acknowledged last, in both tables");
      }
    } finally {
      over.set(true);
      clients.shutdownNow();
    }
  }

  /** Writes one number after the other into both tables; the last that was acknowledged. */
  private int writeOn(int key, AtomicBoolean over) {
    int acknowledged = 0;
    for (int number = 1; !over.get(); number++) {
      if (isDone(server.client.send("TransactWriteItems", write(key, "" + number)))) {
        acknowledged = number;
      }
    }
    return acknowledged;
  }

  /** Reads what the first writer writes; how often there was an answer. */
  private int readOn(AtomicBoolean over) {
    int answered = 0;
    while (!over.get()) {
      Client.Answer answer = server.client.send("TransactGetItems", read(1));
      if (isDone(answer)) {
        List<Integer> values = values(answer.text().replace('"', '\''));
        assertEquals(values.get(0), values.get(1), "[RT-5/whole] a transaction was seen in part");
        answered++;
      }
    }
    return answered;
  }

  /** False if it was refused in the one way that is allowed. */
  private static boolean isDone(Client.Answer answer) {
    assertTrue(answer.status() == 200 || answer.status() == 503, answer::text);
    return answer.status() == 200;
  }

  private static List<Integer> values(String answer) {
    return VALUE.matcher(answer).results().map(found -> Integer.valueOf(found.group(1))).toList();
  }
}
