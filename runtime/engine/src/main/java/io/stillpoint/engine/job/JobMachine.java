package io.stillpoint.engine.job;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.Job;
import io.stillpoint.api.coordination.JobQueue;
import io.stillpoint.api.coordination.JobQueue.Claim;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.directory.Lease;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.engine.registry.NameRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does the jobs of one queue, together with the machines of every other server that has the same
 * home instance. A job is claimed when something wakes the machine, and every {@link #POLL}; it is
 * done step by step on the executor's threads, and between two steps its progress and lease are
 * written under its token. A server that learns so that it was taken over drops the job, one that
 * dies is taken over after the lease, one whose step fails gives the job back.
 *
 * <p>Thread safe; starting it waits for no database. {@link #close} parks what it has. After a kill
 * that is another's once the lease has ended, or at once when the epoch rises.
 *
 * @param <W> how the jobs are done
 */
public final class JobMachine<W extends Work> implements AutoCloseable {
  /** How long what failed waits at least until it is tried again. */
  static final Duration RETRY = Duration.ofSeconds(1);

  private static final Logger LOG = LoggerFactory.getLogger(JobMachine.class);
  private static final Duration POLL = Duration.ofSeconds(10);
  private static final Duration PATIENCE = Duration.ofSeconds(5);
  private static final Duration FORGOTTEN = Duration.ofMinutes(1);

  /** With so many jobs that do not wait, a server claims no more. */
  private static final int AT_ONCE = 8;

  /** How long a stop waits for the steps that run, and then goes on giving jobs back. */
  private static final Duration STOPPING = Duration.ofSeconds(2);

  /** How long done jobs are kept, to be looked at, and how often the older ones are removed. */
  private static final Duration KEPT = Duration.ofDays(1);

  private static final Duration CLEANING = Duration.ofHours(1);
  private static final int CLEANED_AT_ONCE = 100;

  /** Among so many of the queue, the oldest, those of one name are looked for. */
  private static final int MOST_UNFINISHED = 1000;

  private final NameRegistry home;
  private final JobKind<W> kind;
  private final ScheduledExecutorService executor;
  private final Duration lease;

  /** The process for people, and what makes it one of its kind. */
  private final String owner = "server " + ProcessHandle.current().pid() + " " + UUID.randomUUID();

  private final AtomicBoolean woken = new AtomicBoolean();

  /** What is to be added, by its name: each is tried once at a time, however often it is wanted. */
  private final Map<String, Bytes> wanted = new ConcurrentHashMap<>();

  private final Map<String, HeldJob<W>> held = new ConcurrentHashMap<>();
  private final Map<String, Waiting<W>> waiting = new ConcurrentHashMap<>();

  /**
   * A job that this server has, or gave back for a while.
   *
   * @param problem why it waits; empty if it does not
   */
  public record Shown<W>(W work, String problem) {}

  /** What failed here, until it goes on here, or long enough that another server has it. */
  private record Waiting<W>(Shown<W> shown, int failures, long since) {
    boolean isOld() {
      return System.nanoTime() - since > FORGOTTEN.toNanos();
    }
  }

  /**
   * @param home whose coordination store has the jobs
   * @param executor does the steps, and nothing else; {@link #close} ends it
   * @param lease how long a server that says nothing keeps a job; longer than a step
   */
  public JobMachine(
      NameRegistry home, JobKind<W> kind, ScheduledExecutorService executor, Duration lease) {
    this.home = home;
    this.kind = kind;
    this.executor = executor;
    this.lease = lease;
    // A wake handles its own failures.
    Future<?> unused =
        executor.scheduleWithFixedDelay(
            this::wake, POLL.toMillis(), POLL.toMillis(), TimeUnit.MILLISECONDS);
    later(this::clean, POLL);
  }

  /**
   * Sees to it that something is being done, or will be: adds a job unless one of the name is under
   * way. Tried until the home instance has it. Returns at once.
   *
   * @param name of what is to be done; its jobs are {@code name/1} and so on, one after the other
   */
  public void want(String name, Bytes payload) {
    if (wanted.put(name, payload) == null) {
      later(() -> addWanted(name), Duration.ZERO);
    }
  }

  private void addWanted(String name) {
    // Before the look, so that what is wanted during it leads to another.
    Bytes payload = wanted.remove(name);
    try {
      add(name, payload);
      wake();
    } catch (StorageException | ServiceException e) {
      LOG.info("The job {} is not added yet: {}", name, e.getMessage());
      if (wanted.putIfAbsent(name, payload) == null) {
        later(() -> addWanted(name), RETRY);
      }
    }
  }

  private void add(String name, Bytes payload) {
    for (int attempt = 1; ; attempt++) {
      String id = name + "/" + attempt;
      try (Lease<CoordinationStore> store = home.lease()) {
        JobQueue jobs = store.service().jobs();
        Optional<Job> there = jobs.find(id, soon());
        // A free number says little: its job may be forgotten, and a later one under way.
        boolean underWay =
            there.isPresent()
                ? there.get().state() != Job.State.DONE
                : !underWay(jobs, name).isEmpty();
        if (underWay
            || (there.isEmpty() && jobs.add(id, kind.queue(), payload, Duration.ZERO, soon()))) {
          return;
        }
      }
    }
  }

  private List<String> underWay(JobQueue jobs, String name) {
    return jobs.unfinished(kind.queue(), MOST_UNFINISHED, soon()).stream()
        .map(Job::id)
        .filter(id -> id.substring(0, id.lastIndexOf('/')).equals(name))
        .toList();
  }

  /** Asks whoever does a job of the name to end it early. Returns at once. */
  public void cancel(String name) {
    later(
        () -> {
          try (Lease<CoordinationStore> store = home.lease()) {
            JobQueue jobs = store.service().jobs();
            underWay(jobs, name).forEach(id -> jobs.cancel(id, soon()));
          } catch (StorageException | ServiceException e) {
            // Its own look at what it works on ends it as well, only later.
            LOG.info("The job {} is not cancelled: {}", name, e.getMessage());
          }
        },
        Duration.ZERO);
  }

  /** Claims soon what can be claimed. Returns at once. */
  public void wake() {
    if (woken.compareAndSet(false, true)) {
      later(this::claim, Duration.ZERO);
    }
  }

  private void clean() {
    try {
      forget(KEPT);
    } finally {
      later(this::clean, CLEANING);
    }
  }

  /** Removes the jobs that are done for so long. Blocks. */
  void forget(Duration age) {
    try (Lease<CoordinationStore> store = home.lease()) {
      JobQueue jobs = store.service().jobs();
      int forgotten;
      do {
        forgotten = jobs.purge(kind.queue(), age, CLEANED_AT_ONCE, soon());
      } while (forgotten == CLEANED_AT_ONCE);
    } catch (StorageException | ServiceException e) {
      LOG.debug(
          "The done jobs of {} are kept until the next look: {}", kind.queue(), e.getMessage());
    }
  }

  /** What this server does and what it waits with, for operators. */
  public List<Shown<W>> shown() {
    return Stream.concat(
            held.values().stream().map(HeldJob::shown),
            waiting.values().stream().map(Waiting::shown))
        .toList();
  }

  private void claim() {
    // Before the look, so that what comes during it leads to another.
    woken.set(false);
    waiting.values().removeIf(Waiting::isOld);
    try {
      while (hasRoom()) {
        Optional<Claim> claim;
        try (Lease<CoordinationStore> store = home.lease()) {
          claim = store.service().jobs().claim(kind.queue(), owner, lease, soon());
        }
        if (claim.isEmpty()) {
          return;
        }
        take(claim.get());
      }
    } catch (StorageException | ServiceException e) {
      // The home instance is away: its arrival, or the next poll, leads to the next look.
      LOG.debug("No job of {} can be claimed: {}", kind.queue(), e.getMessage());
    }
  }

  private boolean hasRoom() {
    return held.values().stream().filter(job -> !job.isAside()).count() < AT_ONCE;
  }

  private void take(Claim claim) {
    String id = claim.job().id();
    try {
      HeldJob<W> job = new HeldJob<>(this, claim, kind.resume(claim.job()));
      held.put(id, job);
      later(job, Duration.ZERO);
    } catch (RuntimeException e) {
      LOG.error("The job {} cannot be read; its lease keeps it from others for a while", id, e);
    }
  }

  /** The job is done, or another's. */
  void ended(HeldJob<W> job) {
    // It may be this server that took it over: then the later one stays.
    held.remove(job.id(), job);
    waiting.remove(job.id());
    job.close();
    wake();
  }

  /**
   * The job was given back.
   *
   * @param pause until it can be claimed again
   */
  void gaveBack(HeldJob<W> job, Shown<W> shown, Duration pause) {
    waiting.put(job.id(), new Waiting<>(shown, failures(job.id()) + 1, System.nanoTime()));
    held.remove(job.id(), job);
    job.close();
    later(this::wake, pause.plus(Duration.ofMillis(10)));
  }

  /** How long a job whose step failed is given back for: longer each time. */
  Duration pause(String id) {
    if (executor.isShutdown()) {
      // The stop was what failed it; whoever comes next may go on at once.
      return Duration.ZERO;
    }
    Duration pause = RETRY.multipliedBy(1L << Math.min(4, failures(id)));
    return pause.compareTo(POLL) < 0 ? pause : POLL;
  }

  private int failures(String id) {
    Waiting<W> before = waiting.get(id);
    return before == null ? 0 : before.failures();
  }

  /** A step went well: whatever was wrong with the job is over. */
  void goesOn(String id) {
    waiting.remove(id);
  }

  /**
   * Takes no more jobs, interrupts the steps that run, and gives back every job that this server
   * has, so that the next server to look, or this one after its next start, goes on at once
   * (OPS-8). Takes a few seconds at most.
   */
  @Override
  public void close() {
    executor.shutdownNow();
    try {
      if (!executor.awaitTermination(STOPPING.toNanos(), TimeUnit.NANOSECONDS)) {
        LOG.warn(
            "A step of {} has not ended {} s after it was asked to: what this server does there"
                + " goes on once its lease has ended",
            kind.queue(),
            STOPPING.toSeconds());
        return;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return;
    }
    Deadline deadline = Deadline.after(STOPPING);
    for (HeldJob<W> job : held.values()) {
      if (!deadline.hasPassed()) {
        job.park();
      }
    }
  }

  Lease<CoordinationStore> store() {
    return home.lease();
  }

  Duration lease() {
    return lease;
  }

  static Deadline soon() {
    return Deadline.after(PATIENCE);
  }

  void later(Runnable task, Duration delay) {
    try {
      Future<?> unused =
          executor.schedule(
              () -> {
                try {
                  task.run();
                } catch (RuntimeException e) {
                  LOG.error("The jobs of {} failed", kind.queue(), e);
                }
              },
              delay.toMillis(),
              TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      LOG.debug("The jobs of {} have stopped", kind.queue());
    }
  }
}
