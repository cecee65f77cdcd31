package io.stillpoint.tck.harness;

import static io.stillpoint.tck.harness.ContractAssertions.require;
import static io.stillpoint.tck.harness.ContractAssertions.requireEqual;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.support.concurrent.Threads;
import io.stillpoint.support.concurrent.Wait;
import java.io.Serializable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Races this JVM with another on one database. Two instances in one JVM can hide a defect, because
 * they share static locks and caches.
 */
public final class TwoProcesses {
  private static final int CONTESTED_INCREMENTS = 100;

  /** Runs in the other process, once its instance is open. */
  @FunctionalInterface
  public interface Check extends Serializable {
    void run(BackendUnderTest.Instance instance);
  }

  /** Reads a counter that starts at 0, and adds one on the condition that it is unchanged. */
  @FunctionalInterface
  public interface Increment extends Serializable {
    /** Returns the value that was written, or empty if none was. */
    OptionalLong attempt(BackendUnderTest.Instance instance);
  }

  /** What the other process wrote, and the {@link Work} that it lacks. */
  private record Increments(List<Long> written, List<String> shortfalls) implements Serializable {}

  private TwoProcesses() {}

  /**
   * Fails if both processes write the same value. The other process is killed afterward.
   *
   * @param id the assertion ID of a failure
   * @param own this process's instance, which stays open
   * @param opener opens the same database in the other process
   */
  public static void requireNoLostUpdate(
      Work work,
      String id,
      BackendUnderTest.Instance own,
      BackendUnderTest.Opener opener,
      Check check,
      Increment increment)
      throws Exception {
    AtomicBoolean done = new AtomicBoolean();
    FutureTask<List<Long>> here = new FutureTask<>(() -> incrementUntil(done, own, increment));
    Threads.start("stillpoint-tck-increments", here);
    List<Long> values = new ArrayList<>();
    try {
      Increments other =
          Isolated.inProcess(
              Map.of(),
              () -> {
                BackendUnderTest.Instance child = opener.open();
                check.run(child);
                return contest(child, increment);
              });
      values.addAll(other.written());
      other.shortfalls().forEach(work::addShortfall);
    } finally {
      done.set(true);
    }
    require(id, "another process can change the counter", !values.isEmpty(), () -> "it never did");
    values.addAll(here.get(3, TimeUnit.MINUTES));
    requireEqual(
        id,
        "increments by two processes write as many different values",
        values.size(),
        Set.copyOf(values).size());
  }

  private static List<Long> incrementUntil(
      AtomicBoolean done, BackendUnderTest.Instance instance, Increment increment) {
    List<Long> written = new ArrayList<>();
    while (!done.get()) {
      attempt(instance, increment).ifPresent(written::add);
      boolean isAlone = written.isEmpty() || written.getLast() == written.size();
      if (isAlone) {
        // Leave the processor to the JVM that is starting.
        Wait.pause(Duration.ofMillis(50));
      }
    }
    return written;
  }

  private static Increments contest(BackendUnderTest.Instance instance, Increment increment)
      throws Exception {
    List<Long> written = new ArrayList<>();
    Wait.until(
        Model.deadline(),
        Duration.ofMillis(1),
        () -> {
          attempt(instance, increment).ifPresent(written::add);
          return !written.isEmpty();
        });
    Work work = new Work();
    if (!written.isEmpty()) {
      work.repeatFor(
          Duration.ofSeconds(5),
          new Work.Goal(CONTESTED_INCREMENTS, CONTESTED_INCREMENTS),
          round -> {
            OptionalLong uncontested = OptionalLong.of(written.getLast() + 1);
            OptionalLong value = attempt(instance, increment);
            value.ifPresent(written::add);
            work.count("increments that met those of another process", !value.equals(uncontested));
          });
    }
    return new Increments(written, work.shortfalls());
  }

  private static OptionalLong attempt(BackendUnderTest.Instance instance, Increment increment) {
    try {
      return increment.attempt(instance);
    } catch (TransientException e) {
      return OptionalLong.empty();
    }
  }
}
