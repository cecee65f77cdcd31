package io.stillpoint.engine.job;

import static io.stillpoint.engine.testing.Waits.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.Job;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.engine.admin.JobState.Stage;
import io.stillpoint.engine.admin.JobSummary;
import io.stillpoint.engine.admin.Problem;
import io.stillpoint.engine.deployment.MetadataCollection;
import io.stillpoint.engine.job.JobHandler.Attempt;
import io.stillpoint.engine.job.JobHandler.Step;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.engine.time.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how the runner stops, ends and remembers the jobs of a kind that allows two attempts. */
@Tag("BKP-3")
@Tag("ci")
class JobLifecycleTest {
  private static final String QUEUE = "test";
  private static final String ID = "test/1";
  private static final Duration LEASE = Duration.ofHours(1);
  private static final Duration RETENTION = Duration.ofDays(3);
  private static final Step COMPLETED = new Step.Ended(Stage.COMPLETED, Problem.NONE);
  private static final Problem DAMAGED = Problem.of(Problem.Code.FAILURE, "Damaged.");

  private final TestBackend backend = TestBackend.inMemory();
  private final TestEngine engine = TestEngine.on(backend);
  private final JobStore store = engine.jobs.store(QUEUE);
  private final List<JobRunner> runners = new ArrayList<>();

  private record Kind(Function<Attempt, Step> step, Function<Problem, Step> stop)
      implements JobKind {
    @Override
    public MetadataCollection queue() {
      return new MetadataCollection(
          MetadataCollection.Kind.QUEUE,
          QUEUE,
          MetadataCollection.Behavior.DERIVED,
          "It counts again.");
    }

    @Override
    public JobSigning signing(Job job) {
      return new JobSigning.Unsigned("Only the test adds jobs.");
    }

    @Override
    public JobHandler resume(Job job, Attempt attempt) {
      return new JobHandler() {
        @Override
        public Step step() {
          return step.apply(attempt);
        }

        @Override
        public Step stop(Problem reason) {
          return stop.apply(reason);
        }
      };
    }

    @Override
    public boolean retries(Throwable failure, int attempts) {
      return failure instanceof TransientException && attempts < 2;
    }

    @Override
    public Duration retention(Job job) {
      return RETENTION;
    }

    @Override
    public JobDescription describe(JobReport report) {
      return new JobDescription(QUEUE, "Test", Stage.RUNNING);
    }
  }

  @AfterEach
  void close() {
    runners.forEach(JobRunner::close);
    engine.close();
    backend.close();
  }

  private JobRunner run(
      Duration lease, Function<Attempt, Step> step, Function<Problem, Step> stop) {
    JobRunner runner =
        engine.jobs.newRunner(new Kind(step, stop), new Scheduler(engine.clock, QUEUE, 1), lease);
    runners.add(runner);
    store.add(ID, Bytes.EMPTY);
    runner.wake();
    return runner;
  }

  private JobRunner run(Function<Attempt, Step> step) {
    return run(LEASE, step, Step.Ended::stopped);
  }

  private JobSummary summary() {
    return new JobAdmin(
            engine.backends.suspensions(),
            engine.backends.clock(),
            engine.deployment.metadata,
            engine.jobs)
        .await(ID, job -> false);
  }

  private JobSummary awaitEnd() {
    await("the job has left the queue", () -> store.entries().isEmpty());
    return summary();
  }

  @Test
  void failsJobThatKeepsStartingOver() {
    AtomicInteger attempts = new AtomicInteger();
    run(attempt -> {
      attempt.save(new Step.Repeatable(Bytes.utf8("try " + attempts.incrementAndGet()), 5));
      throw new TransientException("Away.");
    });
    assertEquals(Stage.FAILED, awaitEnd().state());
    assertEquals(3, attempts.get(), "one attempt that got further, and two that did not");
  }

  @Test
  void retriesJobThatGetsFurtherEachTime() {
    run(attempt -> {
      if (attempt.checkpoint().length() == 3) {
        return COMPLETED;
      }
      attempt.save(new Step.More(Bytes.utf8(attempt.checkpoint().utf8() + "x")));
      throw new TransientException("Away.");
    });
    assertEquals(Stage.COMPLETED, awaitEnd().state());
  }

  /** Runs a step that begins risky work on a new runner, and returns the count of crashes. */
  private int crashesSeenBy(Duration lease, Function<Attempt, Step> afterwards) {
    AtomicInteger crashes = new AtomicInteger(-1);
    JobRunner runner =
        run(
            lease,
            attempt -> {
              if (crashes.get() >= 0) {
                return new Step.Blocked(attempt.checkpoint(), LEASE);
              }
              int count = attempt.beginRiskyWork();
              try {
                return afterwards.apply(attempt);
              } finally {
                crashes.set(count);
              }
            },
            Step.Ended::stopped);
    await(
        "the step has run",
        () -> {
          runner.wake();
          return crashes.get() >= 0;
        });
    return crashes.get();
  }

  /** The last runner stops without a word, and its lease expires. */
  private int crashAfter(Function<Attempt, Step> work) {
    int crashes = crashesSeenBy(Duration.ofSeconds(1), work);
    runners.get(runners.size() - 1).interrupt();
    return crashes;
  }

  private static Step idle(Attempt attempt) {
    return new Step.Blocked(attempt.checkpoint(), LEASE);
  }

  @Test
  void countsCrashesUntilProgressOrRelease() {
    assertEquals(0, crashAfter(JobLifecycleTest::idle));
    assertEquals(
        1,
        crashAfter(attempt -> {
          attempt.save(new Step.More(Bytes.utf8("further")));
          return idle(attempt);
        }));
    assertEquals(0, crashAfter(JobLifecycleTest::idle), "[BKP-3/progress-is-no-crash]");
    assertEquals(1, crashesSeenBy(LEASE, JobLifecycleTest::idle));
    runners.get(runners.size() - 1).close();
    assertEquals(0, crashesSeenBy(LEASE, JobLifecycleTest::idle), "[BKP-3/release-is-no-crash]");
  }

  @Test
  void countsNoErrorAsCrash() {
    CountDownLatch added = new CountDownLatch(1);
    JobRunner runner =
        run(attempt -> {
          attempt.beginRiskyWork();
          await(added);
          // Keeps this runner from retrying.
          runners.get(0).interrupt();
          Thread.interrupted();
          throw new TransientException("Away.");
        });
    added.countDown();
    await(
        "the job is released",
        () -> runner.isStopping() && store.entries().get(0).state() == Job.State.READY);
    assertEquals(0, crashesSeenBy(LEASE, JobLifecycleTest::idle), "[BKP-3/error-is-no-crash]");
  }

  /**
   * This is what an outage of the metadata store leaves: the lease expires, and nothing is stored.
   */
  @Test
  void countsNoCrashOfRunnerThatClaimsItsJobAgain() {
    List<Integer> crashes = new CopyOnWriteArrayList<>();
    JobRunner runner =
        run(
            Duration.ofMillis(100),
            attempt -> {
              crashes.add(attempt.beginRiskyWork());
              return idle(attempt);
            },
            Step.Ended::stopped);
    await(
        "the runner has begun five attempts",
        () -> {
          runner.wake();
          return crashes.size() >= 5;
        });
    assertEquals(Set.of(0), Set.copyOf(crashes), "[BKP-3/outage-is-no-crash]");
  }

  @Test
  void nextOwnerContinuesToStopJob() {
    CountDownLatch stopping = new CountDownLatch(1);
    JobRunner first =
        run(
            LEASE,
            attempt -> new Step.Stop(DAMAGED),
            reason -> {
              stopping.countDown();
              return new Step.Blocked(Bytes.EMPTY, LEASE);
            });
    await(stopping);
    assertEquals("STOPPING", summary().state().name());
    first.close();
    run(attempt -> COMPLETED);
    assertEquals("Damaged.", awaitEnd().problem().orElse(""));
  }

  @Test
  void reportsPartialWorkThatCannotBeRemoved() {
    run(
        LEASE,
        attempt -> new Step.Stop(DAMAGED),
        reason -> {
          throw new TransientException("Away.");
        });
    assertEquals("Damaged. Partial work may remain: Away.", awaitEnd().problem().orElse(""));
  }

  @Test
  @Tag("BKP-7")
  void countsFailureAfterCancellationAsCanceled() {
    run(attempt -> {
      store.cancel(ID);
      throw new IllegalStateException("The table is gone.");
    });
    assertEquals(Stage.CANCELED, awaitEnd().state());
  }

  @Test
  void keepsFailureOfJobThatIsCanceledWhileItStops() {
    AtomicInteger steps = new AtomicInteger();
    run(
        LEASE,
        attempt -> new Step.Stop(DAMAGED),
        reason -> {
          store.cancel(ID);
          return steps.incrementAndGet() == 1
              ? new Step.More(Bytes.EMPTY)
              : Step.Ended.stopped(reason);
        });
    assertEquals(Stage.FAILED, awaitEnd().state());
  }

  @Test
  void keepsReasonOfWithdrawnJob() {
    run(attempt -> {
      attempt.confirm();
      return new Step.Blocked(Bytes.EMPTY, Duration.ofMillis(10));
    });
    store.withdraw(ID, Bytes.EMPTY, DAMAGED);
    assertEquals("Damaged.", awaitEnd().problem().orElse(""));
    assertTrue(store.find(ID).orElseThrow().endedAs(Stage.FAILED));
  }

  @Test
  void remembersJobForItsRetention() {
    JobRunner runner = run(attempt -> COMPLETED);
    awaitEnd();
    engine.clock.advance(RETENTION.minusHours(1));
    runner.purge(Duration.ZERO);
    assertTrue(store.find(ID).orElseThrow().endedAs(Stage.COMPLETED));
    engine.clock.advance(Duration.ofHours(2));
    runner.purge(Duration.ZERO);
    assertEquals(List.of(), store.all());
  }

  /**
   * Lets an owner's step return after another runner has taken over, and waits for its reaction.
   */
  private void returnAfterTakeover(Step late, Function<Problem, Step> stop) {
    CountDownLatch stepping = new CountDownLatch(1);
    CountDownLatch takenOver = new CountDownLatch(1);
    JobRunner former =
        run(
            Duration.ofMillis(200),
            attempt -> {
              stepping.countDown();
              await(takenOver);
              return late;
            },
            stop);
    await(stepping);
    JobRunner next =
        run(attempt -> {
          takenOver.countDown();
          return new Step.Blocked(Bytes.EMPTY, LEASE);
        });
    await(
        "the former owner has dropped the job",
        () -> {
          next.wake();
          return former.isIdle();
        });
  }

  @Test
  @Tag("COORD-4")
  void formerOwnerRemovesNothing() {
    AtomicBoolean removed = new AtomicBoolean();
    returnAfterTakeover(
        new Step.Stop(DAMAGED),
        reason -> {
          removed.set(true);
          return Step.Ended.stopped(reason);
        });
    assertFalse(removed.get(), "[COORD-4/no-cleanup]");
  }

  @Test
  @Tag("COORD-4")
  void formerOwnerRecordsNoOutcome() {
    returnAfterTakeover(COMPLETED, Step.Ended::stopped);
    assertTrue(store.find(ID).orElseThrow().isRunning(), "[COORD-4/no-outcome]");
  }
}
