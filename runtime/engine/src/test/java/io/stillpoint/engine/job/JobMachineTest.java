package io.stillpoint.engine.job;

import static io.stillpoint.tck.snapshot.ContractAssertions.requireEqual;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.Job;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.testing.TestBackend;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Machines that share a queue on SQLite: each stands for a server. */
@Tag("COORD-5")
class JobMachineTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final Duration LEASE = Duration.ofSeconds(20);
  private static final int STEPS = 5;

  private final TestBackend backend = TestBackend.inMemory();
  private final BackendDirectory backends = directory();
  private final List<ScheduledThreadPoolExecutor> executors = new ArrayList<>();

  /** As a server has it of its own. */
  private BackendDirectory directory() {
    BackendDirectory directory = new BackendDirectory(true);
    directory.services().addStorage(backend.storage(), properties("SERVING"));
    directory.services().addCoordination(backend.coordination(), properties("SERVING"));
    return directory;
  }

  private static Map<String, Object> properties(String status) {
    return Map.of(
        BackendProperties.INSTANCE,
        "local",
        BackendProperties.CONTRACT,
        BackendProperties.CONTRACT_VERSION,
        BackendProperties.STATUS,
        status);
  }

  private void homeIs(String status) {
    backends.services().updateCoordination(backend.coordination(), properties(status));
  }

  @AfterEach
  void close() {
    executors.forEach(ScheduledThreadPoolExecutor::shutdownNow);
    backends.close();
    backend.close();
  }

  /** Work of five steps, whose progress is the number of the next. */
  private record Counting(AtomicInteger next, IntConsumer before) implements JobHandler {
    @Override
    public Step step() {
      before.accept(next.get());
      int following = next.incrementAndGet();
      return following == STEPS
          ? new Step.Done(Bytes.utf8("done"))
          : new Step.More(Bytes.utf8(Integer.toString(following)));
    }
  }

  private JobRunner<Counting> machine(Duration lease, IntConsumer step) {
    return machine(backends, lease, step);
  }

  private JobRunner<Counting> machine(
      BackendDirectory directory, Duration lease, IntConsumer step) {
    ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(2);
    executors.add(executor);
    JobKind<Counting> kind =
        new JobKind<>() {
          @Override
          public String queue() {
            return "counting";
          }

          @Override
          public Counting resume(Job job) {
            String from = job.progress().utf8();
            return new Counting(
                new AtomicInteger(from.isEmpty() ? 0 : Integer.parseInt(from)), step);
          }
        };
    return new JobRunner<>(NameRegistry.on(directory, () -> "local"), kind, executor, lease);
  }

  private Job job(String id) {
    return backend.coordination().jobs().find(id, Deadline.after(PATIENCE)).orElse(null);
  }

  private boolean isDone(String id) {
    Job job = job(id);
    return job != null && job.state() == Job.State.DONE;
  }

  private static void await(String what, BooleanSupplier condition) {
    Deadline deadline = Deadline.after(PATIENCE);
    while (!condition.getAsBoolean()) {
      assertTrue(!deadline.hasPassed(), "waited " + PATIENCE + " in vain until " + what);
      LockSupport.parkNanos(1_000_000);
    }
  }

  private static void hold(CountDownLatch go) {
    try {
      assertTrue(go.await(30, TimeUnit.SECONDS), "waited 30 s in vain for the test");
    } catch (InterruptedException e) {
      throw new TransientException("the machine stopped", e);
    }
  }

  @Test
  void doesAJobStepByStepAndTheNextOfItsNameAfterIt() {
    List<Integer> steps = new CopyOnWriteArrayList<>();
    JobRunner<Counting> machine = machine(LEASE, steps::add);
    machine.submit("a", Bytes.EMPTY);
    await("a/1 is done", () -> isDone("a/1"));
    assertEquals(List.of(0, 1, 2, 3, 4), steps);
    assertEquals("done", job("a/1").result().utf8());
    await("nothing is held", () -> machine.status().isEmpty());
    machine.submit("a", Bytes.EMPTY);
    await("a/2 is done", () -> isDone("a/2"));
  }

  /** As for want of memory: within the lease, which a machine that gave up would let pass. */
  @Test
  void goesOnAfterAnError() {
    AtomicInteger errors = new AtomicInteger();
    JobRunner<Counting> machine =
        machine(
            Duration.ofHours(1),
            step -> {
              if (step == 2 && errors.getAndIncrement() == 0) {
                throw new OutOfMemoryError("of this test");
              }
            });
    machine.submit("a", Bytes.EMPTY);
    await("a/1 is done", () -> isDone("a/1"));
    assertEquals(2, errors.get());
  }

  @Test
  void forgetsWhatIsDoneForLongAndMayThenDoItAgain() {
    JobRunner<Counting> machine = machine(LEASE, step -> {});
    for (int i = 0; i < 120; i++) {
      machine.submit("job" + i, Bytes.EMPTY);
    }
    for (int i = 0; i < 120; i++) {
      String id = "job" + i + "/1";
      await(id + " is done", () -> isDone(id));
    }
    machine.purge(Duration.ofHours(1));
    assertTrue(isDone("job0/1"));
    machine.purge(Duration.ZERO);
    for (int i = 0; i < 120; i++) {
      assertEquals(null, job("job" + i + "/1"));
    }
    machine.submit("job0", Bytes.EMPTY);
    await("it is done again", () -> isDone("job0/1"));
  }

  /** As the control plane does every 10 s. */
  @Test
  void triesOnceAtATimeToAddWhatIsWantedOften() {
    JobRunner<Counting> machine = machine(LEASE, step -> {});
    homeIs("CONNECTING");
    for (int i = 0; i < 100; i++) {
      machine.submit("a", Bytes.EMPTY);
    }
    await("few tasks are left", () -> executors.get(0).getQueue().size() < 10);
    homeIs("SERVING");
    await("a/1 is done", () -> isDone("a/1"));
  }

  /** A job's number is free again while the next one of its name is under way. */
  @Test
  void addsNoSecondJobWhenAnEarlierOneWasForgotten() {
    CountDownLatch go = new CountDownLatch(1);
    AtomicInteger begun = new AtomicInteger();
    JobRunner<Counting> machine =
        machine(
            LEASE,
            step -> {
              if (step == 0 && begun.incrementAndGet() == 2) {
                hold(go);
              }
            });
    machine.submit("a", Bytes.EMPTY);
    await("a/1 is done", () -> isDone("a/1"));
    machine.submit("a", Bytes.EMPTY);
    await("a/2 is under way", () -> begun.get() == 2);
    machine.purge(Duration.ZERO);
    machine.submit("a", Bytes.EMPTY);
    machine.submit("b", Bytes.EMPTY);
    await("the wish after it is done", () -> isDone("b/1"));
    assertEquals(null, job("a/1"), "a second job of the name");
    machine.cancel("a");
    await("the one that is under way is cancelled", () -> job("a/2").cancelled());
    go.countDown();
    await("a/2 is done", () -> isDone("a/2"));
  }

  @Test
  void doesMoreJobsThanItHoldsAtOnce() {
    JobRunner<Counting> machine = machine(LEASE, step -> {});
    for (int i = 0; i < 30; i++) {
      machine.submit("job" + i, Bytes.EMPTY);
    }
    for (int i = 0; i < 30; i++) {
      String id = "job" + i + "/1";
      await(id + " is done", () -> isDone(id));
    }
  }

  @Test
  void givesAJobBackWhoseStepFailsAndGoesOnFromItsProgress() {
    List<Integer> steps = new CopyOnWriteArrayList<>();
    JobRunner<Counting> machine =
        machine(
            LEASE,
            step -> {
              steps.add(step);
              if (step == 2 && steps.size() == 3) {
                throw new TransientException("away");
              }
            });
    machine.submit("a", Bytes.EMPTY);
    await(
        "it says why it waits",
        () -> machine.status().stream().anyMatch(shown -> shown.problem().equals("away")));
    await("a/1 is done", () -> isDone("a/1"));
    requireEqual(
        "COORD-5/goes-on",
        "a job that was given back goes on from its last progress",
        List.of(0, 1, 2, 2, 3, 4),
        steps);
    assertEquals(2, job("a/1").generation());
    await("nothing is held", () -> machine.status().isEmpty());
  }

  /** The lease is longer than the test may last: only a job that was given back can be had. */
  private void parked(IntConsumer stepWhenStopped, List<Integer> rest) throws Exception {
    CountDownLatch stepping = new CountDownLatch(1);
    JobRunner<Counting> stopped =
        machine(
            Duration.ofHours(1),
            step -> {
              if (step == 2) {
                stepping.countDown();
                stepWhenStopped.accept(step);
              }
            });
    stopped.submit("a", Bytes.EMPTY);
    hold(stepping);
    stopped.close();
    assertEquals(Job.State.READY, job("a/1").state());
    List<Integer> steps = new CopyOnWriteArrayList<>();
    machine(LEASE, steps::add).wake();
    await("the next has done it", () -> isDone("a/1"));
    assertEquals(rest, steps, "steps of the next machine");
  }

  @Test
  @Tag("OPS-8")
  void aMachineThatIsStoppedGivesItsJobBack() throws Exception {
    parked(step -> hold(new CountDownLatch(1)), List.of(2, 3, 4));
  }

  @Test
  @Tag("OPS-8")
  void aStepThatStillEndsWhenItIsStoppedCounts() throws Exception {
    parked(
        step -> {
          try {
            new CountDownLatch(1).await();
          } catch (InterruptedException e) {
            // This step ends as if it had not been asked to.
          }
        },
        List.of(3, 4));
  }

  @Test
  void endsACancelledJobBeforeItsNextStep() {
    CountDownLatch stepping = new CountDownLatch(1);
    CountDownLatch go = new CountDownLatch(1);
    List<Integer> steps = new CopyOnWriteArrayList<>();
    JobRunner<Counting> machine =
        machine(
            LEASE,
            step -> {
              steps.add(step);
              stepping.countDown();
              hold(go);
            });
    machine.submit("a", Bytes.EMPTY);
    hold(stepping);
    machine.cancel("a");
    await("the cancellation is there", () -> job("a/1").cancelled());
    go.countDown();
    await("a/1 is done", () -> isDone("a/1"));
    requireEqual("COORD-5/cancelled", "a cancelled job does no further step", List.of(0), steps);
    assertEquals("cancelled", job("a/1").result().utf8());
  }

  /** Stands in a step until it is let go. */
  private static final class Stand {
    private final CountDownLatch there = new CountDownLatch(1);
    private final CountDownLatch go = new CountDownLatch(1);
    private final List<Integer> steps = new CopyOnWriteArrayList<>();
    private final int at;

    Stand(int at) {
      this.at = at;
    }

    void step(int step) {
      steps.add(step);
      if (step == at) {
        there.countDown();
        hold(go);
      }
    }
  }

  /**
   * A machine stands still in a step until its lease has ended and the next stands in the same one;
   * then it goes on, and has dropped the job when this returns.
   */
  private void takenOver(Stand first, Stand second) {
    JobRunner<Counting> frozen = machine(Duration.ofMillis(200), first::step);
    frozen.submit("a", Bytes.EMPTY);
    hold(first.there);
    JobRunner<Counting> next = machine(LEASE, second::step);
    await(
        "the next has it",
        () -> {
          next.wake();
          return second.there.getCount() == 0;
        });
    first.go.countDown();
    await("the first has dropped it", () -> frozen.status().isEmpty());
  }

  @Test
  @Tag("COORD-4")
  void aMachineThatWasTakenOverDoesNoFurtherStep() {
    Stand first = new Stand(2);
    Stand second = new Stand(2);
    takenOver(first, second);
    requireEqual(
        "COORD-4/no-further-step",
        "who lost its job learns it before the next step",
        List.of(0, 1, 2),
        first.steps);
    second.go.countDown();
    await("the next has done it", () -> isDone("a/1"));
    requireEqual(
        "COORD-5/goes-on",
        "who takes a job over goes on from its last progress",
        List.of(2, 3, 4),
        second.steps);
    assertEquals(2, job("a/1").generation());
  }

  /**
   * Its step fails while the home instance is away, and another has the job before that is back.
   */
  @Test
  @Tag("COORD-4")
  void aMachineThatCouldNotGiveItsJobBackDoesNoFurtherStep() {
    List<Integer> steps = new CopyOnWriteArrayList<>();
    JobRunner<Counting> cut =
        machine(
            Duration.ofMillis(200),
            step -> {
              steps.add(step);
              if (steps.size() == 3) {
                homeIs("CONNECTING");
                throw new TransientException("away");
              }
            });
    cut.submit("a", Bytes.EMPTY);
    await("its step has failed", () -> steps.size() == 3);
    Stand second = new Stand(2);
    JobRunner<Counting> next = machine(directory(), LEASE, second::step);
    await(
        "the next has it",
        () -> {
          next.wake();
          return second.there.getCount() == 0;
        });
    homeIs("SERVING");
    await("the first has dropped it", () -> cut.status().isEmpty());
    requireEqual(
        "COORD-4/not-given-back",
        "who could not give its job back learns that it is another's before the next step",
        List.of(0, 1, 2),
        steps);
    second.go.countDown();
    await("the next has done it", () -> isDone("a/1"));
  }

  @Test
  @Tag("COORD-4")
  void aMachineThatWasTakenOverEndsNothing() {
    Stand second = new Stand(STEPS - 1);
    takenOver(new Stand(STEPS - 1), second);
    requireEqual(
        "COORD-4/ended-by-its-owner",
        "a job is not ended by who lost it",
        Job.State.CLAIMED,
        job("a/1").state());
    second.go.countDown();
    await("the next has done it", () -> isDone("a/1"));
  }

  @Test
  void aMachineThatGoesOnKeepsItsJob() {
    Stand first = new Stand(2);
    machine(LEASE, first::step).submit("a", Bytes.EMPTY);
    hold(first.there);
    // Claims in the order of the queue: were the first job free, it would come first.
    machine(LEASE, step -> {}).submit("b", Bytes.EMPTY);
    await("the second is done", () -> isDone("b/1"));
    requireEqual(
        "COORD-5/kept", "each progress begins the lease anew", 1L, job("a/1").generation());
    first.go.countDown();
    await("the first is done", () -> isDone("a/1"));
  }
}
