package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.support.concurrent.Threads;
import io.stillpoint.tck.history.Condition;
import io.stillpoint.tck.history.History;
import io.stillpoint.tck.history.Image;
import io.stillpoint.tck.history.Key;
import io.stillpoint.tck.history.Operation;
import io.stillpoint.tck.history.Operation.Read;
import io.stillpoint.tck.history.Operation.Transaction;
import io.stillpoint.tck.history.Operation.Write;
import io.stillpoint.tck.history.Outcome;
import io.stillpoint.tck.history.Values;
import io.stillpoint.tck.history.load.Client;
import io.stillpoint.tck.history.load.WorkloadSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/**
 * Transfers money between accounts in a workload's table, and records the operations in its
 * history. Each account is a partition, and its balance is a key of every index. Money stays within
 * a bank, whose total every read checks.
 */
final class Transfers implements AutoCloseable {
  private static final int BANKS = 8;
  private static final int ACCOUNTS = 3;
  private static final long OPENING_BALANCE = 1_000;
  private static final int THREADS = 2;

  private final Client client;
  private final String table;
  private final History history;
  private final List<FutureTask<Void>> tasks = new ArrayList<>();
  private final AtomicLong committed = new AtomicLong();
  private volatile boolean stopped;
  private volatile boolean throttled;

  Transfers(Client client, String table, History history) {
    this.client = client;
    this.table = table;
    this.history = history;
  }

  /** Creates the accounts. Call once per table. */
  void openAccounts() throws Exception {
    for (int bank = 0; bank < BANKS; bank++) {
      for (Key key : accounts(bank)) {
        Workloads.await(
            key + " exists",
            () -> {
              Outcome outcome =
                  execute(Write.put(key, account(OPENING_BALANCE)).when(new Condition.Absent()));
              return outcome instanceof Outcome.Ok || outcome instanceof Outcome.ConditionFailed;
            });
      }
    }
  }

  void start(long seed) {
    for (int i = 0; i < THREADS; i++) {
      SplittableRandom random = new SplittableRandom(seed * THREADS + i);
      tasks.add(new FutureTask<>(() -> run(random), null));
      Threads.start("transfers-" + i, tasks.get(i));
    }
  }

  private void run(SplittableRandom random) {
    while (!stopped) {
      List<Key> keys = accounts(random.nextInt(BANKS));
      audit(keys)
          .ifPresent(images -> {
            int from = random.nextInt(ACCOUNTS);
            int to = (from + 1) % ACCOUNTS;
            long amount = random.nextInt(1, 100);
            List<Write> writes =
                List.of(
                    credit(keys.get(from), images.get(from), -amount),
                    credit(keys.get(to), images.get(to), amount));
            if (execute(new Transaction(writes)) instanceof Outcome.Ok) {
              committed.incrementAndGet();
            }
          });
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(throttled ? 2_000 : 50));
    }
  }

  /** Reads a bank's accounts and checks their total. Returns empty if the read fails. */
  private Optional<List<Image>> audit(List<Key> keys) {
    if (!(execute(Read.snapshot(keys)) instanceof Outcome.Ok read)) {
      return Optional.empty();
    }
    assertEquals(
        ACCOUNTS * OPENING_BALANCE,
        read.images().stream().mapToLong(Transfers::balance).sum(),
        () -> "[total] " + keys + ": " + read);
    return Optional.of(read.images());
  }

  private Outcome execute(Operation operation) {
    History.Call call = history.invoke(operation);
    Outcome outcome = client.execute(operation);
    call.complete(outcome);
    return outcome;
  }

  private List<Key> accounts(int bank) {
    return IntStream.range(0, ACCOUNTS)
        .mapToObj(i -> new Key(table, Values.s("bank" + bank + "-" + i), Values.s("balance")))
        .toList();
  }

  private static Write credit(Key key, Image current, long amount) {
    return Write.put(key, account(balance(current) + amount))
        .when(Condition.equal(WorkloadSchema.VALUE, current.get(WorkloadSchema.VALUE)));
  }

  private static Image account(long balance) {
    return Image.of(
        Map.of(
            WorkloadSchema.VALUE,
            Values.s(UUID.randomUUID().toString()),
            WorkloadSchema.GLOBAL_HASH,
            Values.s("balance" + balance),
            WorkloadSchema.LOCAL_RANGE,
            Values.n(balance)));
  }

  private static long balance(Image account) {
    return Values.decimal(account.get(WorkloadSchema.LOCAL_RANGE)).longValueExact();
  }

  /** Checks the total of every bank in a copy of the table. */
  static void assertBalanced(Set<Map<String, AttributeValue>> items) {
    for (int bank = 0; bank < BANKS; bank++) {
      String prefix = "bank" + bank + "-";
      long total =
          items.stream()
              .filter(item -> item.get(WorkloadSchema.HASH).s().startsWith(prefix))
              .mapToLong(item -> Long.parseLong(item.get(WorkloadSchema.LOCAL_RANGE).n()))
              .sum();
      assertEquals(ACCOUNTS * OPENING_BALANCE, total, "[total] " + prefix);
    }
  }

  /** Slows the transfers to a trickle, or restores their rate. */
  void throttle(boolean on) {
    throttled = on;
  }

  /** Returns the number of acknowledged transfers, or throws the failure of a client thread. */
  long committed() throws Exception {
    for (FutureTask<Void> task : tasks) {
      if (task.isDone()) {
        task.get();
      }
    }
    return committed.get();
  }

  /** Stops the transfers and checks the total of every bank. */
  void finishAndCheck() throws Exception {
    close();
    for (FutureTask<Void> task : tasks) {
      task.get(Workloads.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
    for (int bank = 0; bank < BANKS; bank++) {
      List<Key> keys = accounts(bank);
      Workloads.await(keys + " are readable", () -> audit(keys).isPresent());
    }
  }

  @Override
  public void close() {
    stopped = true;
  }
}
