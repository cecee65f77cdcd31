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

/** Runs a PostgreSQL instance for a test and records its status changes. */
public final class RunningInstance implements AutoCloseable {
  /** One status report. */
  public record Status(InstanceStatus status, String reason) {}

  private final BlockingQueue<Status> statuses = new LinkedBlockingQueue<>();
  public final PostgresInstance instance;

  private RunningInstance(Settings settings, StepListener steps) {
    instance = PostgresInstance.start(settings, (s, r) -> statuses.add(new Status(s, r)), steps);
  }

  /** Starts an instance without waiting for it to serve. */
  public static RunningInstance start(Address address) {
    return new RunningInstance(Settings.of("test", address), StepListener.NONE);
  }

  /** Starts an instance with an epoch mark, without waiting for it to serve. */
  public static RunningInstance start(Address address, Path epochMark) {
    return new RunningInstance(Settings.of("test", address, epochMark), StepListener.NONE);
  }

  /** Starts an instance with an epoch mark and waits until it serves. */
  public static RunningInstance serving(Address address, Path epochMark) {
    RunningInstance running =
        new RunningInstance(Settings.of("test", address, epochMark), StepListener.NONE);
    running.await(InstanceStatus.SERVING);
    return running;
  }

  /** Starts an instance and waits until it serves. */
  public static RunningInstance serving(Address address) {
    return serving(address, StepListener.NONE);
  }

  /** Starts an instance with a step listener and waits until it serves. */
  public static RunningInstance serving(Address address, StepListener steps) {
    RunningInstance running = new RunningInstance(Settings.of("test", address), steps);
    running.await(InstanceStatus.SERVING);
    return running;
  }

  /** Starts an instance with custom settings and waits until it serves. */
  public static RunningInstance serving(Settings settings, StepListener steps) {
    RunningInstance running = new RunningInstance(settings, steps);
    running.await(InstanceStatus.SERVING);
    return running;
  }

  /** Starts an instance without waiting for it to serve. */
  public static RunningInstance start(Settings settings) {
    return new RunningInstance(settings, StepListener.NONE);
  }

  /** Waits for a status and returns the reason reported with it. */
  public String await(InstanceStatus expected) {
    Deadline deadline = Deadline.after(Duration.ofSeconds(20));
    List<Status> seen = new ArrayList<>();
    while (!deadline.hasPassed()) {
      try {
        Status status = statuses.poll(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
        if (status != null && status.status() == expected) {
          return status.reason();
        }
        seen.add(status);
      } catch (InterruptedException e) {
        throw new AssertionError("interrupted while waiting for " + expected, e);
      }
    }
    throw new AssertionError("expected status " + expected + " within 20 s, but saw " + seen);
  }

  @Override
  public void close() {
    instance.close();
  }
}
