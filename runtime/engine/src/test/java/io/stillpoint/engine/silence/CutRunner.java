package io.stillpoint.engine.silence;

import static io.stillpoint.engine.silence.Peer.deadline;

import io.stillpoint.fixtures.network.TcpProxy.Loss;
import io.stillpoint.format.table.SystemTables;
import io.stillpoint.support.concurrent.Threads;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Discovers and runs cuts. Most of a cut is the wait for a lease, so several run side by side, each
 * in a lane with its own database and survivor.
 */
final class CutRunner implements AutoCloseable {
  private final Supplier<TestDatabase> databases;
  private final ExecutorService threads;
  private final Queue<Lane> idle = new ConcurrentLinkedQueue<>();

  private record Lane(TestDatabase database, Peer survivor) {}

  CutRunner(Supplier<TestDatabase> databases, int lanes) {
    this.databases = databases;
    threads = Executors.newFixedThreadPool(lanes, Threads.numberedFactory("lane"));
  }

  /**
   * Returns the cuts of an example, which a dry run reveals. One more follows the last round trip,
   * because a poll in the background can shift the others.
   */
  List<Cut> discover(Example example) {
    int roundTrips = inScene(scene -> scene.dryRun(example));
    return IntStream.rangeClosed(1, roundTrips + 1)
        .boxed()
        .flatMap(
            roundTrip -> Stream.of(Loss.values()).map(loss -> new Cut(example, roundTrip, loss)))
        .toList();
  }

  /** Starts a cut once a lane is free. The result is how long the survivor needed. */
  CompletableFuture<Duration> start(Cut cut) {
    return CompletableFuture.supplyAsync(() -> inScene(scene -> scene.run(cut)), threads)
        .whenComplete((waited, failure) ->
            System.out.println(
                "Cut "
                    + cut
                    + ": "
                    + (failure == null ? waited.toMillis() + " ms" : failure.getCause())));
  }

  private <T> T inScene(Function<Scene, T> action) {
    Lane lane = Objects.requireNonNullElseGet(idle.poll(), this::newLane);
    try (Scene scene = new Scene(lane.database(), lane.survivor())) {
      return action.apply(scene);
    } finally {
      idle.add(lane);
    }
  }

  private synchronized Lane newLane() {
    TestDatabase database = databases.get();
    Peer survivor = new Peer(database, database.port());
    // Writes to a table with a stream post their notices in this table.
    Eventually.run(
        "the survivor must start",
        () ->
            survivor
                .join()
                .storage
                .create(SystemTables.creation(SystemTables.STAMPS, Instant.now()), deadline()));
    return new Lane(database, survivor);
  }

  @Override
  public void close() {
    threads.shutdownNow();
    for (Lane lane : idle) {
      lane.survivor().close();
      lane.database().drop().run();
    }
  }
}
