package io.stillpoint.tck.coordination;

import static io.stillpoint.tck.harness.ContractAssertions.require;
import static io.stillpoint.tck.harness.ContractAssertions.requireEqual;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.FencingToken;
import io.stillpoint.api.coordination.Job;
import io.stillpoint.api.coordination.JobQueue.Claim;
import io.stillpoint.api.coordination.JobQueue.ClaimStatus;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.tck.harness.Contracts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Verifies job claims, leases, checkpoints, completion and fencing. */
@Tag("COORD-5")
public abstract class JobQueueContract extends CoordinationContractTest {
  private static final int WORKERS = 8;
  private static final int JOBS = 400;

  /** For each worker. With more, a race's time limit would demand a rate of the backend. */
  private static final int CLAIMS_PER_RACE = 5;

  private static final Duration LEASE = Duration.ofSeconds(1);

  /** Allowance for rounding and for skew between the database's clock and this process's clock. */
  private static final Duration CLOCK_TOLERANCE = Duration.ofMillis(50);

  @Test
  void rejectsDuplicateJobId() {
    assertTrue(addJob("a"));
    require("COORD-5/one-job", "a job ID is unique", !addJob("a"), () -> "added twice");
    FencingToken token = requireClaim("w", ONE_HOUR).token();
    assertTrue(jobs().complete(token, text("done"), defaultDeadline()));
    require(
        "COORD-5/job-id-not-reused",
        "the ID of a completed job cannot be reused",
        !addJob("a"),
        () -> "added again");
    assertEquals(Optional.empty(), claim("w", ONE_HOUR));
  }

  @Test
  void purgesOldJobsWithTheirActions() {
    for (String id : List.of("a", "b", "c", "held")) {
      addJob(id);
    }
    List<FencingToken> tokens = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      FencingToken token = requireClaim("w", ONE_HOUR).token();
      tokens.add(token);
      if (findOwnership().isPresent()) {
        ownership().record(token, "effect", Bytes.EMPTY, defaultDeadline());
      }
    }
    for (int i = 0; i < 3; i++) {
      assertTrue(jobs().complete(tokens.get(i), Bytes.EMPTY, defaultDeadline()));
    }
    assertEquals(
        0, jobs().purge("q", ONE_HOUR, 10, defaultDeadline()), "no job is old enough to purge");
    assertEquals(0, jobs().purge("another queue", Duration.ZERO, 10, defaultDeadline()));
    assertEquals(2, jobs().purge("q", Duration.ZERO, 2, defaultDeadline()));
    requireEqual(
        "COORD-5/forgotten",
        "purge removes the oldest jobs and their actions, up to the limit",
        List.of(false, false, true, true),
        List.of(jobExists("a"), jobExists("b"), jobExists("c"), jobExists("held")));
    assertFalse(jobs().complete(tokens.get(0), Bytes.EMPTY, defaultDeadline()));
    assertEquals(1, jobs().purge("q", Duration.ZERO, 10, defaultDeadline()));
    requireEqual("COORD-5/unfinished-kept", "purge keeps unfinished jobs", true, jobExists("held"));
    assertTrue(jobs().complete(tokens.get(3), Bytes.EMPTY, defaultDeadline()));
    assertTrue(addJob("a"), "a purged ID can be reused");
  }

  /** Returns whether a job exists, and asserts that its action exists exactly when the job does. */
  private boolean jobExists(String id) {
    boolean exists = jobs().find(id, defaultDeadline()).isPresent();
    if (findOwnership().isEmpty()) {
      return exists;
    }
    requireEqual(
        "COORD-5/actions-forgotten",
        "a job's actions exist as long as the job does",
        exists ? 1 : 0,
        ownership().actions(FencingToken.Kind.JOB, id, 0, 10, defaultDeadline()).size());
    return exists;
  }

  @Test
  void movesJobFromReadyToDone() {
    addJob("a");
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
    assertEquals(Optional.empty(), jobs().claim("another queue", "w", ONE_HOUR, defaultDeadline()));
    Claim claim = requireClaim("w", ONE_HOUR);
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
        ClaimStatus.HELD,
        jobs().checkpoint(claim.token(), text("half"), ONE_HOUR, defaultDeadline()));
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
  void claimsJobsInInsertionOrder() {
    for (String id : List.of("z", "a", "m")) {
      addJob(id);
    }
    List<String> claimed = new ArrayList<>();
    for (Optional<Claim> claim = claim("w", ONE_HOUR);
        claim.isPresent();
        claim = claim("w", ONE_HOUR)) {
      claimed.add(claim.get().job().id());
    }
    assertEquals(List.of("z", "a", "m"), claimed);
  }

  @Test
  void withholdsJobDuringDelay() {
    jobs().add("late", "q", Bytes.EMPTY, ONE_HOUR, defaultDeadline());
    assertEquals(Optional.empty(), claim("w", ONE_HOUR));
    addJob("now");
    Claim claim = requireClaim("w", ONE_HOUR);
    assertEquals("now", claim.job().id());
    assertTrue(jobs().release(claim.token(), ONE_HOUR, defaultDeadline()));
    require(
        "COORD-5/pause",
        "a released job cannot be claimed during its delay",
        claim("w", ONE_HOUR).isEmpty(),
        () -> "claimed immediately");
  }

  /** Counts claims and completions in the test, independently of the job rows. */
  @Test
  @Tag(Contracts.CENTRAL)
  void workersCompleteEachJobOnce() throws Exception {
    int jobs = backendUnderTest().repetitions(JOBS);
    for (int i = 0; i < jobs; i++) {
      addJob("job " + i);
    }
    Map<String, Integer> claims = new ConcurrentHashMap<>();
    Map<String, Integer> completions = new ConcurrentHashMap<>();
    int claimedBefore;
    List<Boolean> foundQueueEmpty;
    do {
      claimedBefore = claims.size();
      foundQueueEmpty =
          race("workers", WORKERS, worker -> () -> work("w" + worker, claims, completions));
    } while (foundQueueEmpty.contains(false) && claims.size() > claimedBefore);
    require(
        "COORD-5/claimed-once",
        "no job is claimed twice within its lease",
        claims.values().stream().allMatch(count -> count == 1),
        () -> claims);
    requireEqual("COORD-5/all-done", "every job is completed", jobs, completions.size());
    require(
        "COORD-5/completed-once",
        "no job is completed twice",
        completions.values().stream().allMatch(count -> count == 1),
        () -> completions);
  }

  /** Completes a few jobs, and returns whether the queue had no more. */
  private boolean work(
      String worker, Map<String, Integer> claims, Map<String, Integer> completions) {
    for (int i = 0; i < CLAIMS_PER_RACE; i++) {
      Claim claim = claim(worker, ONE_HOUR).orElse(null);
      if (claim == null) {
        return true;
      }
      claims.merge(claim.job().id(), 1, Integer::sum);
      if (jobs().complete(claim.token(), text(worker), defaultDeadline())) {
        completions.merge(claim.job().id(), 1, Integer::sum);
      }
    }
    return false;
  }

  @Test
  void reassignsJobOnlyAfterLeaseExpires() {
    addJob("a");
    long start = System.nanoTime();
    FencingToken first = requireClaim("a", LEASE).token();
    Optional<Claim> early = claim("b", ONE_HOUR);
    require(
        "COORD-5/lease",
        "a job is not claimed before its lease has ended",
        early.isEmpty() || elapsedSince(start).compareTo(LEASE) >= 0,
        () -> "claimed after " + elapsedSince(start).toMillis() + " ms");
    work().count("claims during a lease", early.isEmpty());
    Claim second = early.orElseGet(() -> claimWithin("b", LEASE.multipliedBy(10)));
    Duration waited = elapsedSince(start);
    require(
        "COORD-5/lease",
        "a job is not claimed before its lease of " + LEASE.toMillis() + " ms has ended",
        waited.plus(CLOCK_TOLERANCE).compareTo(LEASE) >= 0,
        () -> "claimed after " + waited.toMillis() + " ms");
    requireEqual(
        "COORD-5/generation", "a claim increments the generation", 2L, second.token().generation());
    requireEqual(
        "COORD-5/late-progress",
        "a former owner cannot record progress",
        ClaimStatus.FENCED,
        jobs().checkpoint(first, text("late"), ONE_HOUR, defaultDeadline()));
    requireEqual(
        "COORD-5/late-completion",
        "a former owner cannot complete the job",
        false,
        jobs().complete(first, text("late"), defaultDeadline()));
    requireEqual(
        "COORD-5/late-release",
        "a former owner cannot release the job",
        false,
        jobs().release(first, Duration.ZERO, defaultDeadline()));
    assertTrue(jobs().complete(second.token(), text("by b"), defaultDeadline()));
    Job done = jobs().find("a", defaultDeadline()).orElseThrow();
    assertEquals("b", done.owner());
    assertEquals(2, done.generation());
    assertEquals(text("by b"), done.result());
  }

  @Test
  void renewsLeaseOnCheckpoint() {
    addJob("a");
    FencingToken token = requireClaim("a", LEASE).token();
    assertEquals(
        ClaimStatus.HELD, jobs().checkpoint(token, text("half"), ONE_HOUR, defaultDeadline()));
    Deadline firstLeaseEnded = Deadline.after(LEASE.plus(CLOCK_TOLERANCE));
    boolean afterFirstLease = false;
    while (!afterFirstLease) {
      afterFirstLease = firstLeaseEnded.hasPassed();
      require(
          "COORD-5/lease-renewed",
          "a checkpoint renews the lease",
          claim("b", ONE_HOUR).isEmpty(),
          () -> "claimed by another worker");
      pause();
    }
    assertTrue(jobs().complete(token, Bytes.EMPTY, defaultDeadline()));
  }

  @Test
  void acceptsExpiredLeaseUntilNextClaim() {
    addJob("a");
    FencingToken token = requireClaim("a", Duration.ofMillis(1)).token();
    Deadline over = Deadline.after(CLOCK_TOLERANCE);
    while (!over.hasPassed()) {
      pause();
    }
    assertEquals(
        ClaimStatus.HELD,
        jobs().checkpoint(token, text("x"), Duration.ofMillis(1), defaultDeadline()));
    assertTrue(jobs().complete(token, Bytes.EMPTY, defaultDeadline()));
  }

  @Test
  void keepsProgressOfReleasedJob() {
    addJob("a");
    FencingToken first = requireClaim("a", ONE_HOUR).token();
    jobs().checkpoint(first, text("half"), ONE_HOUR, defaultDeadline());
    assertTrue(jobs().release(first, Duration.ZERO, defaultDeadline()));
    assertFalse(jobs().release(first, Duration.ZERO, defaultDeadline()));
    requireEqual(
        "COORD-5/released",
        "a worker cannot complete a job that it released",
        false,
        jobs().complete(first, text("late"), defaultDeadline()));
    Claim second = requireClaim("b", ONE_HOUR);
    requireEqual(
        "COORD-5/progress-kept",
        "the next owner sees the progress",
        text("half"),
        second.job().progress());
    assertEquals(2, second.token().generation());
  }

  @Test
  void treatsRepeatedCompletionAsSuccess() {
    addJob("a");
    FencingToken token = requireClaim("a", ONE_HOUR).token();
    assertTrue(jobs().complete(token, text("first"), defaultDeadline()));
    requireEqual(
        "COORD-5/complete-again",
        "repeating a completion with the same token succeeds and has no effect",
        true,
        jobs().complete(token, text("second"), defaultDeadline()));
    assertEquals(text("first"), jobs().find("a", defaultDeadline()).orElseThrow().result());
    FencingToken forged =
        new FencingToken(FencingToken.Kind.JOB, "a", "a", token.epoch(), 1, "another id");
    requireEqual(
        "COORD-5/other-token",
        "a different token cannot complete the job",
        false,
        jobs().complete(forged, text("third"), defaultDeadline()));
    assertEquals(
        ClaimStatus.FENCED, jobs().checkpoint(token, text("x"), ONE_HOUR, defaultDeadline()));
  }

  @Test
  void reportsCancellationToCurrentAndNextOwner() {
    addJob("a");
    FencingToken first = requireClaim("a", ONE_HOUR).token();
    assertTrue(jobs().cancel("a", defaultDeadline()));
    assertEquals(
        ClaimStatus.CANCELLED, jobs().checkpoint(first, text("half"), ONE_HOUR, defaultDeadline()));
    jobs().release(first, Duration.ZERO, defaultDeadline());
    Claim second = requireClaim("b", ONE_HOUR);
    assertTrue(second.job().cancelled());
    assertTrue(jobs().complete(second.token(), text("ended"), defaultDeadline()));
    assertFalse(jobs().cancel("a", defaultDeadline()));
    assertFalse(jobs().cancel("none", defaultDeadline()));
  }

  private Claim claimWithin(String owner, Duration timeout) {
    Deadline deadline = Deadline.after(timeout);
    while (!deadline.hasPassed()) {
      Optional<Claim> claim = claim(owner, ONE_HOUR);
      if (claim.isPresent()) {
        return claim.get();
      }
      pause();
    }
    throw new AssertionError("no job could be claimed within " + timeout);
  }

  /** Waits briefly between polls. */
  private static void pause() {
    java.util.concurrent.locks.LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
  }

  private static Duration elapsedSince(long start) {
    return Duration.ofNanos(System.nanoTime() - start);
  }
}
