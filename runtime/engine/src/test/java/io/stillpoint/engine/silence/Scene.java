package io.stillpoint.engine.silence;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.fixtures.network.TcpProxy;
import io.stillpoint.support.concurrent.Threads;
import io.stillpoint.support.concurrent.Wait;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/** Runs an example once, on a new server behind a proxy and a survivor that connects directly. */
final class Scene implements AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(10);
  private static final Duration QUIET = Duration.ofMillis(100);

  final Peer survivor;

  private final TestDatabase database;
  private final TcpProxy proxy;
  private final List<Peer> victims = new CopyOnWriteArrayList<>();

  Scene(TestDatabase database, Peer survivor) {
    this.database = database;
    this.survivor = survivor;
    proxy = new TcpProxy(database.port());
  }

  /** Starts a server behind the proxy. */
  Peer startVictim() {
    Peer victim = new Peer(database, proxy.port());
    victims.add(victim);
    return victim.join();
  }

  /** Starts a third server, which connects directly, and stops it once it has joined. */
  void startAndStopNewcomer() {
    try (Peer newcomer = new Peer(database, database.port())) {
      newcomer.join();
    }
  }

  /** Runs the example without a fault, and returns the round trips of its operation. */
  int dryRun(Example example) {
    return Eventually.get(
        "the operation must succeed without a fault",
        () -> {
          Example.Steps steps = prepare(example);
          long before = proxy.roundTrips();
          steps.operation().run();
          int roundTrips = Math.toIntExact(proxy.roundTrips() - before);
          assertTrue(roundTrips > 0, "the operation has bypassed the proxy");
          return roundTrips;
        });
  }

  /** Runs the example up to a cut, and returns how long the survivor then needed. */
  Duration run(Cut cut) {
    Example.Steps steps = prepare(cut.example());
    proxy.silenceAt(cut.roundTrip(), cut.loss());
    CompletableFuture<Outcome> operation =
        CompletableFuture.supplyAsync(
            () -> Outcome.of(steps.operation()), task -> Threads.start("victim", task));
    Wait.until(
        Deadline.after(Duration.ofMinutes(1)), POLL, () -> proxy.isSilent() || operation.isDone());
    // The operation may have taken fewer round trips than in the dry run.
    proxy.silence();

    long began = System.nanoTime();
    Eventually.run("[HA-1/progress] the survivor must make progress", steps.progress());
    Duration waited = Duration.ofNanos(System.nanoTime() - began);

    proxy.cut();
    victims.forEach(Peer::disconnect);
    Outcome outcome = operation.orTimeout(2, TimeUnit.MINUTES).join();
    Eventually.run("[HA-1/data] the data must be correct", () -> steps.check().accept(outcome));
    return waited;
  }

  /** Also lets a new connection pool fill, so that few round trips are not the operation's. */
  private Example.Steps prepare(Example example) {
    Example.Steps steps =
        Eventually.get("the setup must succeed", () -> example.setup().apply(this));
    Wait.until(
        Deadline.after(Duration.ofSeconds(5)), POLL, () -> proxy.idleTime().compareTo(QUIET) > 0);
    return steps;
  }

  @Override
  public void close() {
    proxy.close();
    victims.forEach(Peer::close);
  }
}
