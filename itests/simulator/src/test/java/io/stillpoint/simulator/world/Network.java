package io.stillpoint.simulator.world;

import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.simulator.kernel.Kernel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Carries the servers' calls to the databases and the backup store, and delays or breaks them. */
public final class Network {
  private static final Duration CALL_COST = Duration.ofNanos(20_000);
  private static final int MAX_DELAY_MILLIS = 40;
  private static final double FLAKY_SHARE = 0.3;

  /** Servers that make so many calls within {@link #BUSY_PERIOD} are in a loop without a pause. */
  private static final int BUSY_CALLS = 60_000;

  private static final Duration BUSY_PERIOD = Duration.ofSeconds(60);

  private final Kernel kernel = Kernel.current();
  private final double delayedShare;
  private final int pageEntries;
  private final List<Disruption> disruptions = new ArrayList<>();
  private BiConsumer<Server, Object> onCall = (server, destination) -> {};
  private Consumer<Object> onWrite = destination -> {};
  private long calls;
  private Duration countingSince = Duration.ZERO;

  /** How calls go wrong. */
  public enum Failure {
    /** All calls fail. */
    UNREACHABLE,
    /** All writes fail. */
    READ_ONLY,
    /** Some writes fail, and say so. */
    FAILED_WRITES,
    /** Some writes get no reply. Half of these are applied. */
    UNKNOWN_WRITES
  }

  /** A failure of the calls from some servers to a {@link Database} or an {@link ObjectStore}. */
  public record Disruption(Failure failure, List<Server> servers, Object destination) {}

  /** Whether a call changes data. */
  enum Access {
    READ,
    WRITE
  }

  /**
   * Creates a network.
   *
   * @param delayedShare the share of calls that take long enough for other fibers to run
   * @param pageEntries the most entries in a page, so that even a small table takes many steps
   */
  public Network(double delayedShare, int pageEntries) {
    this.delayedShare = delayedShare;
    this.pageEntries = pageEntries;
  }

  int pageEntries() {
    return pageEntries;
  }

  /** Sets what runs before and after each call, on the caller's fiber. Faults strike there. */
  public void onCall(BiConsumer<Server, Object> listener) {
    onCall = listener;
  }

  /** Sets what runs before each write, with its destination. */
  public void onWrite(Consumer<Object> listener) {
    onWrite = listener;
  }

  public void add(Disruption disruption) {
    disruptions.add(disruption);
    disruption.servers().forEach(Server::refreshStatus);
  }

  public void remove(Disruption disruption) {
    disruptions.remove(disruption);
    disruption.servers().forEach(Server::refreshStatus);
  }

  boolean has(Failure failure, Server server, Object destination) {
    for (Disruption each : disruptions) {
      if (each.failure() == failure
          && each.destination() == destination
          && each.servers().contains(server)) {
        return true;
      }
    }
    return false;
  }

  /** Decides whether the next call is a slow one. */
  boolean nextIsDelayed() {
    return kernel.random().nextDouble() < delayedShare;
  }

  /**
   * Makes a call. Blocks if it is delayed, or if a fault stops the caller.
   *
   * @throws TransientException if the call had no effect
   * @throws OutcomeUnknownException if it may have had one
   */
  <T> T call(
      Server server, Object destination, Access access, boolean delayed, Supplier<T> effect) {
    countCall();
    travel(server, destination, delayed);
    if (has(Failure.UNREACHABLE, server, destination)) {
      throw new TransientException("Connection refused.");
    } else if (access == Access.WRITE) {
      onWrite.accept(destination);
      disturbWrite(server, destination, effect);
    }
    T result = effect.get();
    travel(server, destination, delayed);
    return result;
  }

  private void countCall() {
    if (++calls % BUSY_CALLS == 0) {
      if (kernel.elapsed().minus(countingSince).compareTo(BUSY_PERIOD) < 0) {
        kernel.fail(new IllegalStateException("A server calls in a busy loop, probably this one."));
      }
      countingSince = kernel.elapsed();
    }
  }

  private void disturbWrite(Server server, Object destination, Supplier<?> effect) {
    if (has(Failure.READ_ONLY, server, destination)) {
      throw new TransientException("It is read-only.");
    } else if (has(Failure.FAILED_WRITES, server, destination) && isUnlucky()) {
      throw new TransientException("The write failed.");
    } else if (has(Failure.UNKNOWN_WRITES, server, destination) && isUnlucky()) {
      if (kernel.random().nextBoolean()) {
        effect.get();
      }
      throw new OutcomeUnknownException("The write got no reply.");
    }
  }

  private boolean isUnlucky() {
    return kernel.random().nextDouble() < FLAKY_SHARE;
  }

  private void travel(Server server, Object destination, boolean delayed) {
    kernel.advance(CALL_COST);
    onCall.accept(server, destination);
    if (delayed || !kernel.process().isRunning()) {
      kernel.sleep(Duration.ofMillis(kernel.random().nextInt(MAX_DELAY_MILLIS)));
    }
  }
}
