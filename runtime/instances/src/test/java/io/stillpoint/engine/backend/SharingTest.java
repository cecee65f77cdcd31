package io.stillpoint.engine.backend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.engine.backend.Bulkhead.User;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs clients against a model of a database, in simulated time. In the model, a request first
 * queues for one of a few processors, and then waits for the network. Times are in milliseconds.
 */
@Tag("RT-13")
@Tag("ci")
class SharingTest {
  @ParameterizedTest
  @CsvSource({"2, 10, 1, a", "2, 100, 1, a", "8, 10, 1, a", "2, 10, 16, b"})
  void scansLeaveRoomForNeighbor(int processors, double page, int tables, String account) {
    Model model = new Model(processors, 0);
    Clients scans = model.add("a", tables, "Scan", 32, page, 0);
    Clients gets = model.add(account, 1, "GetItem", 1, 0.1, 5);
    model.run();
    // Without an adaptive limit, a get would wait for 32 / processors - 1 pages.
    assertTrue(gets.median() < 2 * page, "median " + gets.median());
    assertTrue(scans.rate() > 0.9 * processors / page, "rate " + scans.rate());
  }

  @ParameterizedTest
  @CsvSource({
    "1, 2.5, 0, 1",
    "2, 5, 1, 1",
    "1, 0.1, 1, 1",
    "1, 0.2, 0.5, 1",
    "2, 5, 1, 8",
    "1, 1, 30, 1"
  })
  void smallAccountGetsItsShare(int processors, double work, double network, int tables) {
    Model idle = new Model(processors, network);
    Clients alone = idle.add("small", 1, "PutItem", 4, work, 0.1);
    idle.run();
    Model model = new Model(processors, network, 256, 1024);
    Clients small = model.add("small", 1, "PutItem", 4, work, 0.1);
    Clients large = model.add("large", tables, "PutItem", 128, work, 0.1);
    model.run();
    double total = small.rate() + large.rate();
    String rates = "%f of %f; alone %f".formatted(small.rate(), total, alone.rate());
    assertTrue(small.rate() > 0.5 * alone.rate() || small.rate() > 0.4 * total, rates);
    assertTrue(total > 0.7 * processors / work, rates);
  }

  @ParameterizedTest
  @ValueSource(doubles = {0, 100})
  void neighborCostsLittleIfDatabaseHasRoom(double pause) {
    Model model = new Model(64, 10);
    Clients busy = model.add("a", 1, "PutItem", 48, 0.1, 0);
    model.add("b", 1, "GetItem", 1, 0.1, pause);
    model.run();
    assertTrue(busy.rate() > 0.85 * 48 / 10.1, "rate " + busy.rate());
  }

  @ParameterizedTest
  @Tag("NET-3")
  @CsvSource({"15, 0", "50, 100", "150, 0", "150, 500", "250, 0"})
  void probeNeverHalvesThroughputOfDistantDatabase(double network, double pause) {
    Model model = new Model(64, network, 256, 1024);
    Clients puts = model.add("a", 1, "PutItem", 256, 0.1, 0);
    model.after(3000, () -> model.add("a", 1, "GetItem", 1, 0.1, pause));
    model.run();
    int worst = Arrays.stream(puts.finishedBySecond).skip(2).min().orElseThrow();
    assertTrue(worst > 0.6 * 256 * 1000 / network, Arrays.toString(puts.finishedBySecond));
  }

  @ParameterizedTest
  @Tag("NET-3")
  @CsvSource({"0.1, 1024, 256", "0.1, 256, 128", "0.1, 64, 64", "10, 1024, 150", "40, 1024, 64"})
  void limitGrowsAsFarAsLatencyAndHeapAllow(double work, int heapMegabytes, int limit) {
    Model model = new Model(1, 150, 256, heapMegabytes);
    model.add("a", 1, "PutItem", 300, work, 0);
    model.run();
    assertEquals(limit, model.bulkhead.inFlight(), 0.1 * limit);
  }

  @ParameterizedTest
  @Tag("NET-3")
  @ValueSource(ints = {32, 256})
  void scansMakeRoomForLateNeighbor(int clients) {
    Model model = new Model(2, 0, 256, 1024);
    model.add("a", 1, "Scan", clients, 5, 0);
    List<Clients> gets = new ArrayList<>();
    model.after(2000, () -> gets.add(model.add("a", 1, "GetItem", 1, 0.1, 5)));
    model.run();
    assertTrue(gets.get(0).median() < 10, "median " + gets.get(0).median());
  }

  @Test
  @Tag("NET-3")
  void probeStaysGentleIfSlowRequestsDelayNoNeighbor() {
    Model model = new Model(256, 20, 256, 1024);
    Clients puts = model.add("a", 1, "PutItem", 200, 180, 0);
    // Beside this client's quick puts, the others look as if they had queued.
    model.add("a", 1, "PutItem", 1, 0.1, 100);
    model.after(3000, () -> model.add("a", 1, "GetItem", 1, 0.1, 0));
    model.run();
    int worst = Arrays.stream(puts.finishedBySecond).skip(2).min().orElseThrow();
    assertTrue(worst > 0.6 * puts.finishedBySecond[2], Arrays.toString(puts.finishedBySecond));
  }

  @Test
  @Tag("NET-3")
  void quickRequestsRaiseNoLimitForSlowOnes() {
    Model model = new Model(256, 0, 256, 1024);
    model.add("a", 1, "BatchWriteItem", 300, 2000, 0);
    model.add("a", 1, "GetItem", 1, 2, 0);
    model.run();
    assertEquals(64, model.bulkhead.limit());
  }

  @Test
  void tableThatIsAloneIsNeverLimited() {
    Model model = new Model(2, 0);
    model.add("a", 1, "Scan", 100, 10, 0);
    model.run();
    assertEquals(64, model.bulkhead.inFlight());
  }

  /** With no room for an adaptive limit, the order of the queue decides. */
  @Test
  void sharesTimeAmongAccountsAndThenTables() {
    Model model = new Model(64, 0);
    Clients slow = model.add("a", 1, "Query", 100, 40, 0);
    Clients fast = model.add("a", 1, "GetItem", 100, 10, 0);
    Clients other = model.add("b", 1, "Query", 100, 20, 0);
    model.run();
    assertEquals(1, slow.rate() * 40 / (fast.rate() * 10), 0.25);
    assertEquals(32, other.rate() * 20, 7);
  }

  @Test
  void stuckRequestsDoNotBlockTheirOperation() {
    Model model = new Model(2, 0);
    Clients puts = model.add("a", 1, "PutItem", 32, 1, 0);
    model.add("b", 1, "GetItem", 1, 0.1, 5);
    User locked = new User("a", "locked", "PutItem");
    List<Object> stuck = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      model.after(3000, () -> stuck.add(model.bulkhead.enter(locked, 0)));
    }
    model.run();
    assertTrue(puts.rate() > 1.7, "rate " + puts.rate());
  }

  @Test
  @Tag("NET-3")
  void tableThatGetsStuckAtTheLimitLeavesRoom() {
    Model model = new Model(64, 100, 256, 1024);
    model.add("a", 1, "PutItem", 256, 0.1, 0);
    Clients gets = model.add("a", 1, "GetItem", 1, 0.1, 8000);
    for (int i = 0; i < 256; i++) {
      model.after(6000, () -> model.bulkhead.enter(new User("a", "PutItem0", "PutItem"), 0));
    }
    model.run();
    assertEquals(256, model.bulkhead.inFlight());
    assertEquals(1, gets.finishedBySecond[8]);
  }

  private static final class Clients {
    final List<Double> latencies = new ArrayList<>();
    final int[] finishedBySecond = new int[(int) Model.DURATION / 1000];

    double rate() {
      return latencies.size() / Model.DURATION;
    }

    double median() {
      return latencies.stream().sorted().toList().get(latencies.size() / 2);
    }
  }

  private static final class Model {
    static final double DURATION = 10_000;

    private record Event(double time, Runnable action) {}

    private final Queue<Event> events = new PriorityQueue<>(Comparator.comparing(Event::time));
    private final Queue<Double> processorsFreeAt = new PriorityQueue<>();
    private final Random jitter = new Random(1);
    private final double network;
    private double now;
    final Bulkhead bulkhead;

    Model(int processors, double network) {
      this(processors, network, 64, 1024);
    }

    Model(int processors, double network, int concurrency, long heapMegabytes) {
      bulkhead =
          new Bulkhead("model", concurrency, heapMegabytes << 20, () -> (long) (now * 1e6), false);
      this.network = network;
      for (int i = 0; i < processors; i++) {
        processorsFreeAt.add(0.0);
      }
    }

    /** Adds clients that wait for each response and then pause. Each operation has its tables. */
    Clients add(
        String account, int tables, String operation, int connections, double work, double pause) {
      Clients clients = new Clients();
      for (int i = 0; i < connections; i++) {
        User user = new User(account, operation + i % tables, operation);
        after(0, () -> send(clients, user, work, pause));
      }
      return clients;
    }

    private void send(Clients clients, User user, double work, double pause) {
      double sent = now;
      Runnable next = () -> after(pause, () -> send(clients, user, work, pause));
      var unused =
          bulkhead
              .enter(user, 0)
              .whenComplete((ticket, rejection) -> {
                if (ticket == null) {
                  after(50, next);
                  return;
                }
                double done =
                    Math.max(now, processorsFreeAt.remove()) + work * (0.5 + jitter.nextDouble());
                processorsFreeAt.add(done);
                after(
                    done + network - now,
                    () -> {
                      clients.latencies.add(now - sent);
                      clients.finishedBySecond[(int) now / 1000]++;
                      ticket.release();
                      next.run();
                    });
              });
    }

    void after(double delay, Runnable action) {
      events.add(new Event(now + delay, action));
    }

    void run() {
      for (int time = 0; time <= DURATION + 100; time += 100) {
        after(time, bulkhead::checkQueues);
      }
      while (events.element().time() < DURATION) {
        now = events.element().time();
        events.remove().action().run();
      }
    }
  }
}
