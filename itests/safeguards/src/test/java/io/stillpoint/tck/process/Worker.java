package io.stillpoint.tck.process;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.FencingToken;
import io.stillpoint.api.coordination.Job;
import io.stillpoint.api.coordination.JobQueue.Claim;
import io.stillpoint.api.coordination.NewPublication;
import io.stillpoint.api.coordination.PinnedRevision;
import io.stillpoint.api.coordination.Publications.PublishResult;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.postgres.PostgresInstance;
import io.stillpoint.sqlite.SqliteInstance;
import io.stillpoint.support.coordination.EpochMark;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * Opens a backend instance, executes one command per input line and prints one response per line.
 * The arguments are {@code sqlite FILE} or those built by {@link WorkerProcess#postgres}.
 */
final class Worker {
  private static final String QUEUE = "q";
  private static final Duration LEASE = Duration.ofSeconds(2);
  private static final String[] LARGEST = {"publish", "large", "d", "1000"};
  private static final Duration LONG_LEASE = Duration.ofHours(1);

  private final CoordinationStore store;
  private final SwapOwners swapOwners;
  private final String name = "worker " + ProcessHandle.current().pid();
  private FencingToken token;
  private Duration timeout = Duration.ofSeconds(30);

  private Worker(CoordinationStore store, StorageEngine storage) {
    this.store = store;
    swapOwners = new SwapOwners(storage);
  }

  /** The services of an instance. */
  private record Services(CoordinationStore coordination, StorageEngine storage) {}

  public static void main(String[] arguments) throws Exception {
    CountDownLatch serving = new CountDownLatch(1);
    Services instance = open(arguments, serving);
    if (!serving.await(30, TimeUnit.SECONDS)) {
      throw new IllegalStateException("the instance did not start within 30 s");
    }
    serve(instance.coordination(), instance.storage());
  }

  /** Executes commands until the input ends, and then exits. */
  static void serve(CoordinationStore store, StorageEngine storage) throws Exception {
    Worker worker = new Worker(store, storage);
    System.out.println("ready");
    BufferedReader commands =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = commands.readLine(); line != null; line = commands.readLine()) {
      System.out.println(worker.respond(line.split(" ", -1)));
    }
    System.exit(0);
  }

  private static Services open(String[] arguments, CountDownLatch serving) {
    if (arguments[0].equals("sqlite")) {
      SqliteInstance sqlite =
          SqliteInstance.start(
              io.stillpoint.sqlite.Settings.file("worker", Path.of(arguments[1])),
              (status, reason) -> count(status, serving));
      return new Services(sqlite.coordination(), sqlite.storage());
    }
    PostgresInstance postgres =
        PostgresInstance.start(
            new io.stillpoint.postgres.Settings(
                "worker",
                WorkerProcess.address(arguments),
                null,
                // Small pools, so that 16 workers and a server fit PostgreSQL's default connection
                // limit.
                4,
                4,
                2,
                Duration.ZERO,
                64,
                new EpochMark(Path.of(arguments[1]))),
            (status, reason) -> count(status, serving));
    return new Services(postgres.coordination(), postgres.storage());
  }

  private static void count(InstanceStatus status, CountDownLatch serving) {
    if (status == InstanceStatus.SERVING) {
      serving.countDown();
    }
  }

  private Deadline newDeadline() {
    return Deadline.after(timeout);
  }

  /** Returns the command's result, or the class name of the storage exception that it throws. */
  private String respond(String[] command) throws Exception {
    try {
      return command[0].equals("race") ? race(command) : execute(command);
    } catch (StorageException e) {
      System.err.println(name + ": " + e);
      return e.getClass().getSimpleName();
    }
  }

  /**
   * Handles {@code race N command...}: runs the command in N threads, replacing {@code %} with the
   * thread index.
   */
  private String race(String[] command) throws Exception {
    int threads = Integer.parseInt(command[1]);
    ExecutorService executor = Executors.newFixedThreadPool(threads);
    try {
      CountDownLatch go = new CountDownLatch(1);
      List<Future<String>> responses = new ArrayList<>();
      for (int i = 0; i < threads; i++) {
        String[] threadCommand = new String[command.length - 2];
        for (int j = 0; j < threadCommand.length; j++) {
          threadCommand[j] = command[j + 2].replace("%", Integer.toString(i));
        }
        responses.add(
            executor.submit(() -> {
              go.await();
              return respond(threadCommand);
            }));
      }
      go.countDown();
      List<String> all = new ArrayList<>();
      for (Future<String> response : responses) {
        all.add(response.get(120, TimeUnit.SECONDS));
      }
      return String.join(",", all);
    } finally {
      executor.shutdownNow();
    }
  }

  private String execute(String[] command) {
    return switch (command[0]) {
      case "add" ->
          String.valueOf(
              store.jobs().add(command[1], QUEUE, Bytes.EMPTY, Duration.ZERO, newDeadline()));
      case "state" ->
          store
              .jobs()
              .find(command[1], newDeadline())
              .map(Job::state)
              .map(Enum::name)
              .orElse("none");
      case "claim" -> claim();
      case "tryclaim" -> {
        Optional<Claim> claim = store.jobs().claim(QUEUE, name, LEASE, newDeadline());
        token = claim.map(Claim::token).orElse(token);
        yield claim.map(c -> c.job().id()).orElse("none");
      }
      case "progress" ->
          store.jobs().checkpoint(token, Bytes.utf8("half"), LEASE, newDeadline()).name();
      case "record" ->
          store
              .ownership()
              .record(token, command.length > 1 ? command[1] : "effect", Bytes.EMPTY, newDeadline())
              .name();
      case "token" ->
          String.join(
              " ",
              token.kind().name(),
              token.subject(),
              token.owner().replace(' ', '_'),
              Long.toString(token.epoch()),
              Long.toString(token.generation()),
              token.id());
      case "use" -> {
        token =
            new FencingToken(
                FencingToken.Kind.valueOf(command[1]),
                command[2],
                command[3].replace('_', ' '),
                Long.parseLong(command[4]),
                Long.parseLong(command[5]),
                command[6]);
        yield "used";
      }
      case "timeout" -> {
        timeout = Duration.ofMillis(Long.parseLong(command[1]));
        yield "set";
      }
      case "cas" -> cas(command[1], Integer.parseInt(command[2]), Integer.parseInt(command[3]));
      case "set" -> set(command[1], Long.parseLong(command[2]), command[3]);
      case "publish" -> describe(store.publications().publish(publication(command), newDeadline()));
      case "ownerpublish" -> {
        NewPublication plain = publication(command);
        NewPublication fenced =
            new NewPublication(
                plain.name(), plain.digest(), plain.sources(), plain.parts(), Optional.of(token));
        yield describe(store.publications().publish(fenced, newDeadline()));
      }
      case "longpublish" -> longPublish(command);
      case "end" ->
          String.valueOf(store.intents().complete(command[1], Bytes.EMPTY, newDeadline()));
      case "complete" -> String.valueOf(store.jobs().complete(token, Bytes.EMPTY, newDeadline()));
      case "counter" ->
          Long.toString(
              store
                  .keyValues()
                  .create("counter", command[1], Bytes.utf8("0"), newDeadline())
                  .revision());
      case "drainall" -> drainAll(command[1]);
      case "claims" -> claims(command[1], Integer.parseInt(command[2]));
      case "addmany" -> addMany(command[1], Integer.parseInt(command[2]));
      case "drain" -> String.valueOf(drain());
      case "begin" ->
          store.ownership().acquire(command[1], name, newDeadline()).getClass().getSimpleName();
      case "see" -> {
        token = store.ownership().current(command[1], newDeadline()).orElseThrow();
        yield Long.toString(token.generation());
      }
      case "takeover" ->
          store.ownership().takeOver(token, name, newDeadline()).getClass().getSimpleName();
      case "copy" -> swapOwners.execute(command[1], command[2], newDeadline());
      case "count" -> Integer.toString(count(command[1], Integer.parseInt(command[2])));
      case "intent" ->
          store
              .intents()
              .begin(command[1], command[2], "kind", Bytes.EMPTY, newDeadline())
              .getClass()
              .getSimpleName();
      default -> throw new IllegalArgumentException(command[0]);
    };
  }

  private String set(String key, long revision, String value) {
    return Long.toString(
        store
            .keyValues()
            .update("counter", key, revision, Bytes.utf8(value), newDeadline())
            .revision());
  }

  /**
   * Races compare-and-set updates from the same revision in each round. Returns {@code
   * wins/conflicts/errors}.
   */
  private String cas(String key, int writers, int rounds) {
    int[] outcomes = new int[3];
    for (int round = 1; round <= rounds; round++) {
      long read = store.keyValues().get("counter", key, newDeadline()).orElseThrow().revision();
      String value = Integer.toString(round);
      CyclicBarrier barrier = new CyclicBarrier(writers);
      List<CompletableFuture<Integer>> racers = new ArrayList<>();
      for (int i = 0; i < writers; i++) {
        CompletableFuture<Integer> end = new CompletableFuture<>();
        racers.add(end);
        new Thread(() -> end.complete(update(key, read, value, barrier))).start();
      }
      racers.forEach(racer -> outcomes[racer.join()]++);
    }
    return outcomes[0] + "/" + outcomes[1] + "/" + outcomes[2];
  }

  private int update(String key, long read, String value, CyclicBarrier barrier) {
    try {
      barrier.await(30, TimeUnit.SECONDS);
      set(key, read, value);
      return 0;
    } catch (StaleRevisionException e) {
      return 1;
    } catch (StorageException
        | InterruptedException
        | BrokenBarrierException
        | TimeoutException e) {
      return 2;
    }
  }

  /** Parses {@code publish NAME DIGEST PARTS [SOURCE REVISION]}. */
  private static NewPublication publication(String[] command) {
    List<Bytes> parts = new ArrayList<>();
    for (int i = 0; i < Integer.parseInt(command[3]); i++) {
      parts.add(Bytes.utf8("part " + i));
    }
    List<PinnedRevision> sources =
        command.length < 6
            ? List.of()
            : List.of(new PinnedRevision("counter", command[4], Long.parseLong(command[5])));
    return new NewPublication(command[1], Bytes.utf8(command[2]), sources, parts, Optional.empty());
  }

  private static String describe(PublishResult published) {
    String kind = published.getClass().getSimpleName();
    if (published instanceof PublishResult.Created created) {
      return kind + " " + created.publication().id();
    } else if (published instanceof PublishResult.Existing existing) {
      return kind + " " + existing.publication().id();
    }
    return kind;
  }

  /**
   * Handles {@code longpublish MILLIS KEY}: prepares a publication for that long and publishes it.
   * Returns the result and the slowest concurrent write to the key in milliseconds.
   */
  private String longPublish(String[] command) {
    for (int i = 0; i < 200; i++) {
      // Warm up before measuring.
      write(command[2]);
    }
    AtomicBoolean ended = new AtomicBoolean();
    CompletableFuture<Long> longest =
        CompletableFuture.supplyAsync(() -> longestWrite(command[2], ended));
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Long.parseLong(command[1]));
    while (System.nanoTime() < end) {
      // Simulate the file and network I/O that precedes a publication.
      LockSupport.parkNanos(end - System.nanoTime());
    }
    String kind = describe(store.publications().publish(publication(LARGEST), newDeadline()));
    ended.set(true);
    return kind.split(" ", -1)[0] + " " + longest.join();
  }

  private void write(String key) {
    VersionedRow row = store.keyValues().get("counter", key, newDeadline()).orElseThrow();
    store.keyValues().update("counter", key, row.revision(), Bytes.utf8("x"), newDeadline());
  }

  private long longestWrite(String key, AtomicBoolean ended) {
    long longest = 0;
    while (!ended.get()) {
      long began = System.nanoTime();
      write(key);
      longest = Math.max(longest, System.nanoTime() - began);
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
    }
    return TimeUnit.NANOSECONDS.toMillis(longest);
  }

  /** Polls until a job can be claimed. Returns its ID, or {@code none} on timeout. */
  private String claim() {
    Deadline deadline = newDeadline();
    while (!deadline.hasPassed()) {
      Optional<Claim> claim = store.jobs().claim(QUEUE, name, LEASE, newDeadline());
      if (claim.isPresent()) {
        token = claim.get().token();
        return token.subject();
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
    }
    return "none";
  }

  /** Claims jobs sequentially and returns the elapsed microseconds. */
  private String claims(String queue, int count) {
    long began = System.nanoTime();
    for (int i = 0; i < count; i++) {
      if (store.jobs().claim(queue, name, LONG_LEASE, newDeadline()).isEmpty()) {
        throw new IllegalStateException(i + " jobs in " + queue);
      }
    }
    return Long.toString((System.nanoTime() - began) / 1_000);
  }

  private String addMany(String queue, int count) {
    for (int i = 0; i < count; i++) {
      store.jobs().add(queue + i, queue, Bytes.EMPTY, Duration.ZERO, newDeadline());
    }
    return Integer.toString(count);
  }

  /** Processes jobs until the whole queue is done, and returns how many this worker completed. */
  private String drainAll(String queue) {
    int done = 0;
    while (true) {
      Optional<Claim> claim = store.jobs().claim(queue, name, LONG_LEASE, newDeadline());
      if (claim.isPresent()) {
        done += store.jobs().complete(claim.get().token(), Bytes.EMPTY, newDeadline()) ? 1 : 0;
      } else if (store.jobs().unfinished(queue, 1, newDeadline()).isEmpty()) {
        return Integer.toString(done);
      }
    }
  }

  private int drain() {
    int done = 0;
    Optional<Claim> claim = store.jobs().claim(QUEUE, name, LONG_LEASE, newDeadline());
    while (claim.isPresent()) {
      FencingToken held = claim.get().token();
      store.ownership().record(held, "by " + held.id(), Bytes.EMPTY, newDeadline());
      done += store.jobs().complete(held, Bytes.EMPTY, newDeadline()) ? 1 : 0;
      claim = store.jobs().claim(QUEUE, name, LONG_LEASE, newDeadline());
    }
    return done;
  }

  /**
   * Increments a counter by compare-and-set the given number of times, and returns the number of
   * conflicts.
   */
  private int count(String key, int wins) {
    int conflicts = 0;
    for (int won = 0; won < wins; ) {
      VersionedRow row = store.keyValues().get("counter", key, newDeadline()).orElseThrow();
      Bytes next = Bytes.utf8(Integer.toString(Integer.parseInt(row.value().utf8()) + 1));
      try {
        store.keyValues().update("counter", key, row.revision(), next, newDeadline());
        won++;
      } catch (StaleRevisionException e) {
        conflicts++;
      }
    }
    return conflicts;
  }
}
