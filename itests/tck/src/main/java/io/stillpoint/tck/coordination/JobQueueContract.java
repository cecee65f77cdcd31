package io.stillpoint.tck.coordination;

import static io.stillpoint.tck.snapshot.ContractAssertions.require;
import static io.stillpoint.tck.snapshot.ContractAssertions.requireEqual;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.FencingToken;
import io.stillpoint.api.coordination.Job;
import io.stillpoint.api.coordination.JobQueue.Claim;
import io.stillpoint.api.coordination.JobQueue.ClaimStatus;
import io.stillpoint.api.storage.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Work that one worker at a time does, under a lease. */
@Tag("COORD-5")
public abstract class JobQueueContract extends CoordinationContractTest {
  private static final int WORKERS = 8;
  private static final int JOBS = 400;
  private static final Duration LEASE = Duration.ofSeconds(1);

  /** The database's clock and this process's may be read so far apart, and rounded. */
  private static final Duration CLOCKS = Duration.ofMillis(50);

  @Test
  void anIdNamesOneJobForEver() {
    assertTrue(add("a"));
    require("COORD-5/one-job", "an id names one job", !add("a"), () -> "added twice");
    FencingToken token = claimed("w", LONG).token();
    assertTrue(jobs().complete(token, text("done"), defaultDeadline()));
    require(
        "COORD-5/one-job-for-ever",
        "an id names one job, also when it is done",
        !add("a"),
        () -> "added again");
    assertEquals(Optional.empty(), claim("w", LONG));
  }

  @Test
  void whatIsDoneLongEnoughIsForgottenWithItsActions() {
    for (String id : List.of("a", "b", "c", "held")) {
      add(id);
    }
    List<FencingToken> tokens = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      FencingToken token = claimed("w", LONG).token();
      tokens.add(token);
      instance().coordination().ownership().record(token, "effect", Bytes.EMPTY, defaultDeadline());
    }
    for (int i = 0; i < 3; i++) {
      assertTrue(jobs().complete(tokens.get(i), Bytes.EMPTY, defaultDeadline()));
    }
    assertEquals(0, jobs().purge("q", LONG, 10, defaultDeadline()), "none is done for so long");
    assertEquals(0, jobs().purge("another queue", Duration.ZERO, 10, defaultDeadline()));
    assertEquals(2, jobs().purge("q", Duration.ZERO, 2, defaultDeadline()));
    requireEqual(
        "COORD-5/forgotten",
        "jobs are forgotten with their actions, as many as the limit says, the oldest first",
        List.of(false, false, true, true),
        List.of(has("a"), has("b"), has("c"), has("held")));
    assertFalse(jobs().complete(tokens.get(0), Bytes.EMPTY, defaultDeadline()));
    assertEquals(1, jobs().purge("q", Duration.ZERO, 10, defaultDeadline()));
    requireEqual(
        "COORD-5/unfinished-kept", "a job that is not DONE is never forgotten", true, has("held"));
    assertTrue(jobs().complete(tokens.get(3), Bytes.EMPTY, defaultDeadline()));
    assertTrue(add("a"), "the id is free again");
  }

  /** Whether a job is there; its action is there exactly then. */
  private boolean has(String id) {
    boolean there = jobs().find(id, defaultDeadline()).isPresent();
    requireEqual(
        "COORD-5/actions-forgotten",
        "a job's actions are there as long as the job is",
        there ? 1 : 0,
        instance()
            .coordination()
            .ownership()
            .actions(FencingToken.Kind.JOB, id, 0, 10, defaultDeadline())
            .size());
    return there;
  }

  @Test
  void aJobGoesFromReadyToDone() {
    add("a");
    Job ready =
        new Job(
            "a",
            "q",
            text("payload of a"),
            Job.State.READY,
            0,
            "",
            Bytes.EMPTY,
            false,
            Bytes.EMPTY);
    assertEquals(Optional.of(ready), jobs().find("a", defaultDeadline()));
    assertEquals(List.of(ready), jobs().unfinished("q", 10, defaultDeadline()));
    assertEquals(Optional.empty(), jobs().claim("another queue", "w", LONG, defaultDeadline()));
    Claim claim = claimed("w", LONG);
    Job held =
        new Job(
            "a",
            "q",
            text("payload of a"),
            Job.State.CLAIMED,
            1,
            "w",
            Bytes.EMPTY,
            false,
            Bytes.EMPTY);
    assertEquals(held, claim.job());
    assertEquals(FencingToken.Kind.JOB, claim.token().kind());
    assertEquals("a", claim.token().subject());
    assertEquals("w", claim.token().owner());
    assertEquals(1, claim.token().generation());
    assertEquals(
        ClaimStatus.HELD, jobs().checkpoint(claim.token(), text("half"), LONG, defaultDeadline()));
    assertTrue(jobs().complete(claim.token(), text("all"), defaultDeadline()));
    Job done =
        new Job(
            "a",
            "q",
            text("payload of a"),
            Job.State.DONE,
            1,
            "w",
            text("half"),
            false,
            text("all"));
    assertEquals(Optional.of(done), jobs().find("a", defaultDeadline()));
    assertEquals(List.of(), jobs().unfinished("q", 10, defaultDeadline()));
    assertEquals(Optional.empty(), jobs().find("b", defaultDeadline()));
  }

  @Test
  void jobsAreClaimedAsTheyWereAdded() {
    for (String id : List.of("z", "a", "m")) {
      add(id);
    }
    List<String> claimed = new ArrayList<>();
    for (Optional<Claim> claim = claim("w", LONG); claim.isPresent(); claim = claim("w", LONG)) {
      claimed.add(claim.get().job().id());
    }
    assertEquals(List.of("z", "a", "m"), claimed);
  }

  @Test
  void aPauseIsKept() {
    jobs().add("late", "q", Bytes.EMPTY, LONG, defaultDeadline());
    assertEquals(Optional.empty(), claim("w", LONG));
    add("now");
    Claim claim = claimed("w", LONG);
    assertEquals("now", claim.job().id());
    assertTrue(jobs().release(claim.token(), LONG, defaultDeadline()));
    require(
        "COORD-5/pause",
        "a job that was given back for a while is not claimed before",
        claim("w", LONG).isEmpty(),
        () -> "claimed at once");
  }

  /** The source's race; the completions are counted outside the jobs' own rows. */
  @Test
  void workersCompleteEachJobOnce() throws Exception {
    for (int i = 0; i < JOBS; i++) {
      add("job " + i);
    }
    Map<String, Integer> claims = new ConcurrentHashMap<>();
    Map<String, Integer> completions = new ConcurrentHashMap<>();
    Race.run(
        WORKERS,
        worker ->
            () -> {
              String name = "w" + worker;
              for (Optional<Claim> claim = claim(name, LONG);
                  claim.isPresent();
                  claim = claim(name, LONG)) {
                claims.merge(claim.get().job().id(), 1, Integer::sum);
                if (jobs().complete(claim.get().token(), text(name), defaultDeadline())) {
                  completions.merge(claim.get().job().id(), 1, Integer::sum);
                }
              }
              return null;
            });
    require(
        "COORD-5/claimed-once",
        "no job is claimed twice within its lease",
        claims.values().stream().allMatch(count -> count == 1),
        () -> claims);
    requireEqual("COORD-5/all-done", "every job is completed", JOBS, completions.size());
    require(
        "COORD-5/completed-once",
        "no job is completed twice",
        completions.values().stream().allMatch(count -> count == 1),
        () -> completions);
  }

  @Test
  void aLeaseIsKeptAndThenTheNextWorkerGoesOn() {
    add("a");
    long began = System.nanoTime();
    FencingToken first = claimed("a", LEASE).token();
    require(
        "COORD-5/lease",
        "a job is not claimed before its lease has ended",
        claim("b", LONG).isEmpty() || passed(began).compareTo(LEASE) >= 0,
        () -> "claimed after " + passed(began).toMillis() + " ms");
    Claim second = claimWithin("b", LEASE.multipliedBy(10));
    Duration waited = passed(began);
    require(
        "COORD-5/lease",
        "a job is not claimed before its lease of " + LEASE.toMillis() + " ms has ended",
        waited.plus(CLOCKS).compareTo(LEASE) >= 0,
        () -> "claimed after " + waited.toMillis() + " ms");
    requireEqual(
        "COORD-5/generation", "a claim raises the generation", 2L, second.token().generation());
    requireEqual(
        "COORD-5/late-progress",
        "who was taken over records no progress",
        ClaimStatus.FENCED,
        jobs().checkpoint(first, text("late"), LONG, defaultDeadline()));
    requireEqual(
        "COORD-5/late-completion",
        "who was taken over completes nothing",
        false,
        jobs().complete(first, text("late"), defaultDeadline()));
    requireEqual(
        "COORD-5/late-release",
        "who was taken over gives nothing back",
        false,
        jobs().release(first, Duration.ZERO, defaultDeadline()));
    assertTrue(jobs().complete(second.token(), text("by b"), defaultDeadline()));
    Job done = jobs().find("a", defaultDeadline()).orElseThrow();
    assertEquals("b", done.owner());
    assertEquals(2, done.generation());
    assertEquals(text("by b"), done.result());
  }

  @Test
  void progressBeginsTheLeaseAnew() {
    add("a");
    FencingToken token = claimed("a", LEASE).token();
    assertEquals(ClaimStatus.HELD, jobs().checkpoint(token, text("half"), LONG, defaultDeadline()));
    Deadline firstLeaseEnded = Deadline.after(LEASE.plus(CLOCKS));
    while (!firstLeaseEnded.hasPassed()) {
      require(
          "COORD-5/lease-anew",
          "progress begins the lease anew",
          claim("b", LONG).isEmpty(),
          () -> "claimed by another");
      pause();
    }
    assertTrue(jobs().complete(token, Bytes.EMPTY, defaultDeadline()));
  }

  @Test
  void anOwnerWhoseLeaseEndedGoesOnUntilItIsTakenOver() {
    add("a");
    FencingToken token = claimed("a", Duration.ofMillis(1)).token();
    Deadline over = Deadline.after(CLOCKS);
    while (!over.hasPassed()) {
      pause();
    }
    assertEquals(
        ClaimStatus.HELD,
        jobs().checkpoint(token, text("x"), Duration.ofMillis(1), defaultDeadline()));
    assertTrue(jobs().complete(token, Bytes.EMPTY, defaultDeadline()));
  }

  @Test
  void aReleasedJobIsClaimedAgainWithItsProgress() {
    add("a");
    FencingToken first = claimed("a", LONG).token();
    jobs().checkpoint(first, text("half"), LONG, defaultDeadline());
    assertTrue(jobs().release(first, Duration.ZERO, defaultDeadline()));
    assertFalse(jobs().release(first, Duration.ZERO, defaultDeadline()));
    requireEqual(
        "COORD-5/released",
        "who gave a job back does not complete it",
        false,
        jobs().complete(first, text("late"), defaultDeadline()));
    Claim second = claimed("b", LONG);
    requireEqual(
        "COORD-5/progress-kept",
        "the next owner sees the progress",
        text("half"),
        second.job().progress());
    assertEquals(2, second.token().generation());
  }

  @Test
  void completingAgainChangesNothing() {
    add("a");
    FencingToken token = claimed("a", LONG).token();
    assertTrue(jobs().complete(token, text("first"), defaultDeadline()));
    requireEqual(
        "COORD-5/complete-again",
        "the token that completed a job completes it again without effect",
        true,
        jobs().complete(token, text("second"), defaultDeadline()));
    assertEquals(text("first"), jobs().find("a", defaultDeadline()).orElseThrow().result());
    FencingToken madeUp =
        new FencingToken(FencingToken.Kind.JOB, "a", "a", token.epoch(), 1, "another id");
    requireEqual(
        "COORD-5/other-token",
        "another token completes nothing",
        false,
        jobs().complete(madeUp, text("third"), defaultDeadline()));
    assertEquals(ClaimStatus.FENCED, jobs().checkpoint(token, text("x"), LONG, defaultDeadline()));
  }

  @Test
  void aCancellationReachesTheOwnerAndTheNext() {
    add("a");
    FencingToken first = claimed("a", LONG).token();
    assertTrue(jobs().cancel("a", defaultDeadline()));
    assertEquals(
        ClaimStatus.CANCELLED, jobs().checkpoint(first, text("half"), LONG, defaultDeadline()));
    jobs().release(first, Duration.ZERO, defaultDeadline());
    Claim second = claimed("b", LONG);
    assertTrue(second.job().cancelled());
    assertTrue(jobs().complete(second.token(), text("ended"), defaultDeadline()));
    assertFalse(jobs().cancel("a", defaultDeadline()));
    assertFalse(jobs().cancel("none", defaultDeadline()));
  }

  private Claim claimWithin(String owner, Duration bound) {
    Deadline deadline = Deadline.after(bound);
    while (!deadline.hasPassed()) {
      Optional<Claim> claim = claim(owner, LONG);
      if (claim.isPresent()) {
        return claim.get();
      }
      pause();
    }
    throw new AssertionError("no job could be claimed within " + bound);
  }

  /** Leaves the database alone for a moment between two looks. */
  private static void pause() {
    java.util.concurrent.locks.LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
  }

  private static Duration passed(long began) {
    return Duration.ofNanos(System.nanoTime() - began);
  }
}
