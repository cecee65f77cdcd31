package io.stillpoint.tck.coordination;

import static io.stillpoint.tck.harness.ContractAssertions.require;
import static io.stillpoint.tck.harness.ContractAssertions.requireEqual;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.stillpoint.api.coordination.Epoch;
import io.stillpoint.api.coordination.FencingToken;
import io.stillpoint.api.coordination.JobQueue.Claim;
import io.stillpoint.api.coordination.JobQueue.ClaimStatus;
import io.stillpoint.api.coordination.NewPublication;
import io.stillpoint.api.coordination.Ownership.RecordResult;
import io.stillpoint.api.coordination.Publication;
import io.stillpoint.api.coordination.Publications.PublishResult;
import io.stillpoint.tck.harness.BackendUnderTest;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Verifies that a restart or restore invalidates all earlier fencing tokens. Applies to durable
 * backends.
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

  private RecordResult record(FencingToken token, String action) {
    return ownership().record(token, action, text(""), defaultDeadline());
  }

  private Publication publish(String name) {
    PublishResult published =
        publications()
            .publish(
                new NewPublication(
                    name, text(name), List.of(), List.of(text("part")), Optional.empty()),
                defaultDeadline());
    return assertInstanceOf(PublishResult.Created.class, published).publication();
  }

  @Test
  void raisesEpochAndFencesTokensOnReopen() throws Exception {
    Epoch before = epoch();
    assertEquals(before, epoch());
    FencingToken owner = acquire("r", "x");
    addJob("a");
    Claim claim = requireClaim("x", ONE_HOUR);
    reopen();
    Epoch after = epoch();
    require(
        "COORD-7/rises",
        "reopening the store raises the epoch",
        after.number() > before.number() && !after.incarnation().equals(before.incarnation()),
        () -> before + ", then " + after);
    requireEqual(
        "COORD-7/owner-fenced",
        "an owner of an earlier epoch is fenced",
        RecordResult.FENCED,
        record(owner, "late"));
    requireEqual(
        "COORD-7/job-fenced",
        "a job's owner of an earlier epoch is fenced",
        ClaimStatus.FENCED,
        jobs().checkpoint(claim.token(), text("late"), ONE_HOUR, defaultDeadline()));
    Claim again = claim("x", ONE_HOUR).orElse(null);
    require(
        "COORD-7/claimed-at-once",
        "a job that was claimed under an earlier epoch is claimed without waiting for its lease",
        again != null && again.token().generation() == 2,
        () -> again);
    assertEquals(2, takeOver(owner, "x").generation());
  }

  /** Restores only the database. The epoch file outside it keeps its latest value. */
  @Test
  void fencesTokensIssuedAfterBackup() throws Exception {
    FencingToken first = acquire("r", "x");
    backUp();
    FencingToken retaken = takeOver(first, "x");
    Epoch lostEpoch = epoch();
    FencingToken second = takeOver(retaken, "y");
    FencingToken third = takeOver(second, "x");
    Publication lost = publish("r2");
    restore(false);
    require(
        "COORD-7/above-all",
        "after a restore the epoch is above every one that was issued",
        epoch().number() > lostEpoch.number(),
        () -> lostEpoch + ", then " + epoch());
    assertEquals(Optional.of(first), ownership().current("r", defaultDeadline()));
    requireEqual(
        "COORD-7/restored-owner-fenced",
        "the owner recorded in the backup is fenced",
        RecordResult.FENCED,
        record(first, "late"));
    FencingToken issuedAgain = takeOver(takeOver(first, "y"), "x");
    assertEquals(third.generation(), issuedAgain.generation() + 1);
    requireEqual(
        "COORD-7/lost-token-fenced",
        "a token issued after the backup is fenced",
        RecordResult.FENCED,
        record(third, "late"));
    assertEquals(RecordResult.RECORDED, record(issuedAgain, "mine"));
    Publication again = publish("r2");
    require(
        "COORD-7/other-id",
        "a publication recreated after a restore gets a new ID",
        !again.id().equals(lost.id()),
        () -> again.id());
  }

  /** Restores the epoch file too. The epoch number may then repeat, but token IDs must not. */
  @Test
  void fencesLostTokensWhenEpochRepeats() throws Exception {
    FencingToken first = acquire("r", "x");
    backUp();
    FencingToken lost = takeOver(first, "x");
    restore(true);
    FencingToken issuedAgain = takeOver(first, "x");
    assertEquals(lost.generation(), issuedAgain.generation());
    requireEqual(
        "COORD-7/same-epoch-fenced",
        "a token issued after the backup is fenced even if its epoch and generation are"
            + " reused",
        RecordResult.FENCED,
        record(lost, "late"));
    assertEquals(RecordResult.RECORDED, record(issuedAgain, "mine"));
  }

  /** Backs up the database. This reopens the instance, which starts a new epoch. */
  private void backUp() throws IOException {
    whileClosed(() -> backups().backUp());
  }

  private void restore(boolean withEpochFile) throws IOException {
    whileClosed(() -> backups().restore(withEpochFile));
  }
}
