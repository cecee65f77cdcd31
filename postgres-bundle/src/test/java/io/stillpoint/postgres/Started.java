package io.stillpoint.postgres;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.postgres.database.Address;
import io.stillpoint.postgres.snapshot.StepListener;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** An instance under test, and what it said of its status. */
public final class Started implements AutoCloseable {
  /** What the listener was told. */
  public record Status(InstanceStatus status, String reason) {}

  private final BlockingQueue<Status> statuses = new LinkedBlockingQueue<>();
  public final PostgresInstance instance;

  private Started(Settings settings, StepListener steps) {
    instance = PostgresInstance.start(settings, (s, r) -> statuses.add(new Status(s, r)), steps);
  }

  /** Starts an instance, whatever comes of it. */
  public static Started begin(Address address) {
    return new Started(Settings.of("test", address), StepListener.NONE);
  }

  /** Starts an instance with a mark outside its database, whatever comes of it. */
  public static Started begin(Address address, Path epochMark) {
    return new Started(Settings.of("test", address, epochMark), StepListener.NONE);
  }

  /** Starts an instance with a mark outside its database and waits until it serves. */
  public static Started serving(Address address, Path epochMark) {
    Started started = new Started(Settings.of("test", address, epochMark), StepListener.NONE);
    started.await(InstanceStatus.SERVING);
    return started;
  }

  /** Starts an instance and waits until it serves. */
  public static Started serving(Address address) {
    return serving(address, StepListener.NONE);
  }

  /** The same with a look into its snapshots. */
  public static Started serving(Address address, StepListener steps) {
    Started started = new Started(Settings.of("test", address), steps);
    started.await(InstanceStatus.SERVING);
    return started;
  }

  /** The same with settings of its own. */
  public static Started serving(Settings settings, StepListener steps) {
    Started started = new Started(settings, steps);
    started.await(InstanceStatus.SERVING);
    return started;
  }

  /** Starts an instance, whatever comes of it. */
  public static Started begin(Settings settings) {
    return new Started(settings, StepListener.NONE);
  }

  /** Waits for a status; returns its reason. */
  public String await(InstanceStatus wanted) {
    Deadline deadline = Deadline.after(Duration.ofSeconds(20));
    List<Status> seen = new ArrayList<>();
    while (!deadline.hasPassed()) {
      try {
        Status status = statuses.poll(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
        if (status != null && status.status() == wanted) {
          return status.reason();
        }
        seen.add(status);
      } catch (InterruptedException e) {
        throw new AssertionError("interrupted while waiting for " + wanted, e);
      }
    }
    throw new AssertionError("not " + wanted + " within 20 s, but " + seen);
  }

  @Override
  public void close() {
    instance.close();
  }
}
