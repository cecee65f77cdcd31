package io.stillpoint.tck.coordination;

import static io.stillpoint.tck.harness.ContractAssertions.require;
import static io.stillpoint.tck.harness.ContractAssertions.requireEqual;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.coordination.Epoch;
import io.stillpoint.api.coordination.FencingToken;
import io.stillpoint.api.coordination.Job;
import io.stillpoint.api.coordination.JobQueue.Claim;
import io.stillpoint.api.coordination.JobQueue.ClaimStatus;
import io.stillpoint.api.coordination.NewPublication;
import io.stillpoint.api.coordination.Ownership.RecordResult;
import io.stillpoint.api.coordination.Publication;
import io.stillpoint.api.coordination.Publications.PublishResult;
import io.stillpoint.tck.harness.BackendUnderTest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Verifies that a restart or restore invalidates all earlier fencing tokens. Applies to durable
 * backends. The tests use a job's tokens, and also a resource's if the store has that facet.
 */
@Tag("COORD-7")
public abstract class RecoveryContract extends CoordinationContractTest {
  private Epoch epoch() {
    return coordinationStore().epoch(defaultDeadline());
  }

  private BackendUnderTest.Backups backups() {
    return backendUnderTest()
        .backups()
        .orElseThrow(
            () -> new AssertionError("RecoveryContract requires BackendUnderTest.backups()"));
  }

  /** The tokens of one owner: for the job, and for the resource if the store has resources. */
  private record Tokens(FencingToken job, Optional<FencingToken> resource) {}

  private Tokens issueFirst() {
    addJob("a");
    return new Tokens(
        requireClaim("x", ONE_HOUR).token(), findOwnership().map(facet -> acquire("r", "x")));
  }

  /** Replaces tokens of an earlier epoch, without waiting for the job's lease. */
  private Tokens replace(Tokens earlier) {
    Optional<Claim> claim = claim("x", ONE_HOUR);
    requireEqual(
        "COORD-7/claimed-at-once",
        "a job that was claimed under an earlier epoch is claimed without waiting for its lease",
        Optional.of(earlier.job().generation() + 1),
        claim.map(found -> found.token().generation()));
    return new Tokens(
        claim.orElseThrow().token(), earlier.resource().map(token -> takeOver(token, "x")));
  }

  private RecordResult record(FencingToken token, String action) {
    return ownership().record(token, action, text(""), defaultDeadline());
  }

  private PublishResult publish(String name, Optional<FencingToken> token) {
    return publications()
        .publish(
            new NewPublication(name, text(name), List.of(), List.of(text("part")), token),
            defaultDeadline());
  }

  private Publication publish(String name) {
    return assertInstanceOf(PublishResult.Created.class, publish(name, Optional.empty()))
        .publication();
  }

  private void requireFenced(String id, String rule, Tokens tokens) {
    tokens
        .resource()
        .ifPresent(token -> requireEqual(id, rule, RecordResult.FENCED, record(token, "late")));
    FencingToken job = tokens.job();
    requireEqual(
        id,
        rule + ", in checkpoint, publish, release and complete",
        List.of(ClaimStatus.FENCED, new PublishResult.Fenced(), false, false),
        List.of(
            jobs().checkpoint(job, text("late"), ONE_HOUR, defaultDeadline()),
            publish("late", Optional.of(job)),
            jobs().release(job, Duration.ZERO, defaultDeadline()),
            jobs().complete(job, text("late"), defaultDeadline())));
  }

  private void assertCurrent(Tokens tokens) {
    tokens
        .resource()
        .ifPresent(token -> assertEquals(RecordResult.RECORDED, record(token, "mine")));
    assertEquals(
        ClaimStatus.HELD,
        jobs().checkpoint(tokens.job(), text("mine"), ONE_HOUR, defaultDeadline()));
  }

  @Test
  void raisesEpochAndFencesTokensOnReopen() throws Exception {
    Epoch before = epoch();
    assertEquals(before, epoch());
    Tokens first = issueFirst();

    reopen();

    Epoch after = epoch();
    require(
        "COORD-7/rises",
        "reopening the store raises the epoch",
        after.number() > before.number() && !after.incarnation().equals(before.incarnation()),
        () -> before + ", then " + after);
    requireEqual(
        "COORD-7/other-servers",
        "a reopened instance does not take its predecessor for another server",
        false,
        coordinationStore().hasOtherServers(defaultDeadline()));
    requireFenced("COORD-7/owner-fenced", "an owner of an earlier epoch is fenced", first);
    Tokens second = replace(first);
    second.resource().ifPresent(token -> assertEquals(2, token.generation()));
    assertCurrent(second);
  }

  /** Restores only the database. The epoch file outside it keeps its latest value. */
  @Test
  void fencesTokensIssuedAfterBackup() throws Exception {
    Tokens first = issueFirst();
    backUp();
    Tokens lost = replace(first);
    assertTrue(jobs().complete(lost.job(), text("lost"), defaultDeadline()));
    Epoch lostEpoch = epoch();
    Publication lostPublication = publish("r2");

    restore(false);

    require(
        "COORD-7/above-all",
        "after a restore the epoch is above every one that was issued",
        epoch().number() > lostEpoch.number(),
        () -> lostEpoch + ", then " + epoch());
    requireEqual(
        "COORD-7/restored",
        "Backups.restore undoes the changes since the backup",
        Optional.of(first.job().generation()),
        jobs().find("a", defaultDeadline()).map(Job::generation));
    findOwnership()
        .ifPresent(facet -> assertEquals(first.resource(), facet.current("r", defaultDeadline())));
    requireFenced(
        "COORD-7/restored-owner-fenced", "the owner recorded in the backup is fenced", first);
    Tokens issuedAgain = replace(first);
    requireFenced("COORD-7/lost-token-fenced", "a token issued after the backup is fenced", lost);
    assertCurrent(issuedAgain);
    Publication again = publish("r2");
    require(
        "COORD-7/other-id",
        "a publication recreated after a restore gets a new ID",
        !again.id().equals(lostPublication.id()),
        () -> again.id());
  }

  /** Restores the epoch file too. The epoch number may then repeat, but token IDs must not. */
  @Test
  void fencesLostTokensWhenEpochRepeats() throws Exception {
    Tokens first = issueFirst();
    backUp();
    Tokens lost = replace(first);

    restore(true);

    Tokens issuedAgain = replace(first);
    requireFenced(
        "COORD-7/same-epoch-fenced",
        "a token issued after the backup is fenced even if its epoch and generation are reused",
        lost);
    assertCurrent(issuedAgain);
  }

  /** Backs up the database. This reopens the instance, which starts a new epoch. */
  private void backUp() throws IOException {
    whileClosed(() -> backups().backUp());
  }

  private void restore(boolean withEpochFile) throws IOException {
    whileClosed(() -> backups().restore(withEpochFile));
  }
}
