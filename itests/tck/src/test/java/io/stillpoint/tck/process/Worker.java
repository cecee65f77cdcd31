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
 * A process that opens an instance and does what it is told: a command a line in, an answer a line
 * out. {@code sqlite FILE}, or what {@link WorkerProcess#postgres} says.
 */
final class Worker {
  private static final String QUEUE = "q";
  private static final Duration LEASE = Duration.ofSeconds(2);
  private static final String[] LARGEST = {"publish", "large", "d", "1000"};
  private static final Duration LONG = Duration.ofHours(1);

  private final CoordinationStore store;
  private final CopyOwners copy;
  private final String name = "worker " + ProcessHandle.current().pid();
  private FencingToken token;
  private Duration patience = Duration.ofSeconds(30);

  private Worker(Opened instance) {
    store = instance.coordination();
    copy = new CopyOwners(instance.storage());
  }

  /** The services of an instance. */
  private record Opened(CoordinationStore coordination, StorageEngine storage) {}

  public static void main(String[] arguments) throws Exception {
    CountDownLatch serving = new CountDownLatch(1);
    Opened instance = open(arguments, serving);
    if (!serving.await(30, TimeUnit.SECONDS)) {
      throw new IllegalStateException("the instance does not serve within 30 s");
    }
    Worker worker = new Worker(instance);
    System.out.println("ready");
    BufferedReader commands =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = commands.readLine(); line != null; line = commands.readLine()) {
      System.out.println(worker.said(line.split(" ", -1)));
    }
    System.exit(0);
  }

  private static Opened open(String[] arguments, CountDownLatch serving) {
    if (arguments[0].equals("sqlite")) {
      SqliteInstance sqlite =
          SqliteInstance.start(
              io.stillpoint.sqlite.Settings.file("worker", Path.of(arguments[1])),
              (status, reason) -> count(status, serving));
      return new Opened(sqlite.coordination(), sqlite.storage());
    }
    PostgresInstance postgres =
        PostgresInstance.start(
            new io.stillpoint.postgres.Settings(
                "worker",
                WorkerProcess.address(arguments),
                null,
                // Sixteen workers and a server fit in what PostgreSQL allows by itself.
                4,
                4,
                Duration.ZERO,
                64,
                Path.of(arguments[1])),
            (status, reason) -> count(status, serving));
    return new Opened(postgres.coordination(), postgres.storage());
  }

  private static void count(InstanceStatus status, CountDownLatch serving) {
    if (status == InstanceStatus.SERVING) {
      serving.countDown();
    }
  }

  private Deadline soon() {
    return Deadline.after(patience);
  }

  /** An error of the store is an answer too. */
  private String said(String[] command) throws Exception {
    try {
      return command[0].equals("race") ? race(command) : answer(command);
    } catch (StorageException e) {
      System.err.println(name + ": " + e);
      return e.getClass().getSimpleName();
    }
  }

  /**
   * {@code race N command…} in so many threads at once, each of which has a {@code %} of its own.
   */
  private String race(String[] command) throws Exception {
    int threads = Integer.parseInt(command[1]);
    ExecutorService executor = Executors.newFixedThreadPool(threads);
    try {
      CountDownLatch go = new CountDownLatch(1);
      List<Future<String>> answers = new ArrayList<>();
      for (int i = 0; i < threads; i++) {
        String[] own = new String[command.length - 2];
        for (int j = 0; j < own.length; j++) {
          own[j] = command[j + 2].replace("%", Integer.toString(i));
        }
        answers.add(
            executor.submit(
                () -> {
                  go.await();
                  return said(own);
                }));
      }
      go.countDown();
      List<String> all = new ArrayList<>();
      for (Future<String> answer : answers) {
        all.add(answer.get(120, TimeUnit.SECONDS));
      }
      return String.join(",", all);
    } finally {
      executor.shutdownNow();
    }
  }

  private String answer(String[] command) {
    return switch (command[0]) {
      case "add" ->
          String.valueOf(store.jobs().add(command[1], QUEUE, Bytes.EMPTY, Duration.ZERO, soon()));
      case "state" ->
          store.jobs().find(command[1], soon()).map(Job::state).map(Enum::name).orElse("none");
      case "claim" -> claim();
      case "tryclaim" -> {
        Optional<Claim> claim = store.jobs().claim(QUEUE, name, LEASE, soon());
        token = claim.map(Claim::token).orElse(token);
        yield claim.map(c -> c.job().id()).orElse("none");
      }
      case "progress" -> store.jobs().checkpoint(token, Bytes.utf8("half"), LEASE, soon()).name();
      case "record" ->
          store
              .ownership()
              .record(token, command.length > 1 ? command[1] : "effect", Bytes.EMPTY, soon())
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
      case "patience" -> {
        patience = Duration.ofMillis(Long.parseLong(command[1]));
        yield "set";
      }
      case "cas" -> cas(command[1], Integer.parseInt(command[2]), Integer.parseInt(command[3]));
      case "set" -> set(command[1], Long.parseLong(command[2]), command[3]);
      case "publish" -> published(store.publications().publish(publication(command), soon()));
      case "longpublish" -> longPublish(command);
      case "end" -> String.valueOf(store.intents().complete(command[1], Bytes.EMPTY, soon()));
      case "complete" -> String.valueOf(store.jobs().complete(token, Bytes.EMPTY, soon()));
      case "counter" ->
          Long.toString(
              store.keyValues().create("counter", command[1], Bytes.utf8("0"), soon()).revision());
      case "drainall" -> drainAll(command[1]);
      case "claims" -> claims(command[1], Integer.parseInt(command[2]));
      case "addmany" -> addMany(command[1], Integer.parseInt(command[2]));
      case "drain" -> String.valueOf(drain());
      case "begin" ->
          store.ownership().acquire(command[1], name, soon()).getClass().getSimpleName();
      case "see" -> {
        token = store.ownership().current(command[1], soon()).orElseThrow();
        yield Long.toString(token.generation());
      }
      case "takeover" -> store.ownership().takeOver(token, name, soon()).getClass().getSimpleName();
      case "copy" -> copy.answer(command[1], command[2], soon());
      case "count" -> Integer.toString(count(command[1], Integer.parseInt(command[2])));
      case "intent" ->
          store
              .intents()
              .begin(command[1], command[2], "kind", Bytes.EMPTY, soon())
              .getClass()
              .getSimpleName();
      default -> throw new IllegalArgumentException(command[0]);
    };
  }

  private String set(String key, long revision, String value) {
    return Long.toString(
        store.keyValues().update("counter", key, revision, Bytes.utf8(value), soon()).revision());
  }

  /**
   * In each round writers update a row at once, all from the same read, to the round's number;
   * answers wins, conflicts and whatever else came.
   */
  private String cas(String key, int writers, int rounds) {
    int[] ends = new int[3];
    for (int round = 1; round <= rounds; round++) {
      long read = store.keyValues().get("counter", key, soon()).orElseThrow().revision();
      String value = Integer.toString(round);
      CyclicBarrier barrier = new CyclicBarrier(writers);
      List<CompletableFuture<Integer>> racers = new ArrayList<>();
      for (int i = 0; i < writers; i++) {
        CompletableFuture<Integer> end = new CompletableFuture<>();
        racers.add(end);
        new Thread(() -> end.complete(update(key, read, value, barrier))).start();
      }
      racers.forEach(racer -> ends[racer.join()]++);
    }
    return ends[0] + "/" + ends[1] + "/" + ends[2];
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

  /** {@code publish NAME DIGEST PARTS [SOURCE REVISION]}. */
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

  private static String published(PublishResult published) {
    String how = published.getClass().getSimpleName();
    if (published instanceof PublishResult.Created created) {
      return how + " " + created.publication().id();
    } else if (published instanceof PublishResult.Existing existing) {
      return how + " " + existing.publication().id();
    }
    return how;
  }

  /**
   * {@code longpublish MILLIS KEY}: prepares a publication for so long, publishes it, and answers
   * the longest that a write of the key took meanwhile, in milliseconds.
   */
  private String longPublish(String[] command) {
    for (int i = 0; i < 200; i++) {
      // What is measured is a write of a warm process.
      write(command[2]);
    }
    AtomicBoolean ended = new AtomicBoolean();
    CompletableFuture<Long> longest =
        CompletableFuture.supplyAsync(() -> longestWrite(command[2], ended));
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Long.parseLong(command[1]));
    while (System.nanoTime() < end) {
      // Stands for files and network, which a publication does before it is one.
      LockSupport.parkNanos(end - System.nanoTime());
    }
    String how = published(store.publications().publish(publication(LARGEST), soon()));
    ended.set(true);
    return how.split(" ", -1)[0] + " " + longest.join();
  }

  private void write(String key) {
    VersionedRow row = store.keyValues().get("counter", key, soon()).orElseThrow();
    store.keyValues().update("counter", key, row.revision(), Bytes.utf8("x"), soon());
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

  /** Claims the next job as soon as it can be had. */
  private String claim() {
    Deadline deadline = soon();
    while (!deadline.hasPassed()) {
      Optional<Claim> claim = store.jobs().claim(QUEUE, name, LEASE, soon());
      if (claim.isPresent()) {
        token = claim.get().token();
        return token.subject();
      }
      // Leaves the database alone for a moment between two looks.
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
    }
    return "none";
  }

  /** Claims so many jobs, one after the other; answers the microseconds. */
  private String claims(String queue, int count) {
    long began = System.nanoTime();
    for (int i = 0; i < count; i++) {
      if (store.jobs().claim(queue, name, LONG, soon()).isEmpty()) {
        throw new IllegalStateException(i + " jobs in " + queue);
      }
    }
    return Long.toString((System.nanoTime() - began) / 1_000);
  }

  private String addMany(String queue, int count) {
    for (int i = 0; i < count; i++) {
      store.jobs().add(queue + i, queue, Bytes.EMPTY, Duration.ZERO, soon());
    }
    return Integer.toString(count);
  }

  /** Claims and completes until every job of the queue is done; answers how many were its own. */
  private String drainAll(String queue) {
    int done = 0;
    while (true) {
      Optional<Claim> claim = store.jobs().claim(queue, name, LONG, soon());
      if (claim.isPresent()) {
        done += store.jobs().complete(claim.get().token(), Bytes.EMPTY, soon()) ? 1 : 0;
      } else if (store.jobs().unfinished(queue, 1, soon()).isEmpty()) {
        return Integer.toString(done);
      }
    }
  }

  private int drain() {
    int done = 0;
    Optional<Claim> claim = store.jobs().claim(QUEUE, name, LONG, soon());
    while (claim.isPresent()) {
      FencingToken held = claim.get().token();
      store.ownership().record(held, "by " + held.id(), Bytes.EMPTY, soon());
      done += store.jobs().complete(held, Bytes.EMPTY, soon()) ? 1 : 0;
      claim = store.jobs().claim(QUEUE, name, LONG, soon());
    }
    return done;
  }

  /** Adds one to a row so often, each time to what it has just read; returns how often it lost. */
  private int count(String key, int wins) {
    int lost = 0;
    for (int won = 0; won < wins; ) {
      VersionedRow row = store.keyValues().get("counter", key, soon()).orElseThrow();
      Bytes next = Bytes.utf8(Integer.toString(Integer.parseInt(row.value().utf8()) + 1));
      try {
        store.keyValues().update("counter", key, row.revision(), next, soon());
        won++;
      } catch (StaleRevisionException e) {
        lost++;
      }
    }
    return lost;
  }
}
