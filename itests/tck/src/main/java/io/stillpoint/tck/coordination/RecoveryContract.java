package io.stillpoint.tck.coordination;

import static io.stillpoint.tck.snapshot.ContractAssertions.require;
import static io.stillpoint.tck.snapshot.ContractAssertions.requireEqual;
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
import io.stillpoint.tck.storage.BackendUnderTest;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Openings and restores: what was issued before is worth nothing after. For durable backends. */
@Tag("COORD-7")
public abstract class RecoveryContract extends CoordinationContractTest {
  private Epoch epoch() {
    return instance().coordination().epoch(defaultDeadline());
  }

  private BackendUnderTest.Restores restores() {
    return backendUnderTest()
        .restores()
        .orElseThrow(() -> new AssertionError("the backend says nothing of how it is restored"));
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
  void anOpeningRaisesTheEpochAndFencesWhatWasIssued() throws Exception {
    Epoch before = epoch();
    assertEquals(before, epoch());
    FencingToken owner = begun("r", "x");
    add("a");
    Claim claim = claimed("x", LONG);
    reopen();
    Epoch after = epoch();
    require(
        "COORD-7/rises",
        "an opening raises the epoch",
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
        jobs().checkpoint(claim.token(), text("late"), LONG, defaultDeadline()));
    Claim again = claim("x", LONG).orElse(null);
    require(
        "COORD-7/claimed-at-once",
        "a job that was claimed under an earlier epoch is claimed without waiting for its lease",
        again != null && again.token().generation() == 2,
        () -> again);
    assertEquals(2, takenOver(owner, "x").generation());
  }

  /** No restart between the copy and the restore; the mark outside is not restored. */
  @Test
  void aRestoredDatabaseRefusesWhatWasIssuedAfterTheCopy() throws Exception {
    FencingToken first = begun("r", "x");
    keep();
    FencingToken retaken = takenOver(first, "x");
    Epoch lostEpoch = epoch();
    FencingToken second = takenOver(retaken, "y");
    FencingToken third = takenOver(second, "x");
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
        "the owner that the copy has is fenced too",
        RecordResult.FENCED,
        record(first, "late"));
    FencingToken issuedAgain = takenOver(takenOver(first, "y"), "x");
    assertEquals(third.generation(), issuedAgain.generation() + 1);
    requireEqual(
        "COORD-7/lost-token-fenced",
        "a token of the time that was lost is refused",
        RecordResult.FENCED,
        record(third, "late"));
    assertEquals(RecordResult.RECORDED, record(issuedAgain, "mine"));
    Publication again = publish("r2");
    require(
        "COORD-7/other-id",
        "a publication after the restore has another id than the lost one of its name",
        !again.id().equals(lost.id()),
        () -> again.id());
  }

  /** The mark is restored as well, so the epoch may be one of the lost time; ids are not. */
  @Test
  void aRestoredFolderRefusesTokensOfTheSameEpochAndGeneration() throws Exception {
    FencingToken first = begun("r", "x");
    keep();
    FencingToken lost = takenOver(first, "x");
    restore(true);
    FencingToken issuedAgain = takenOver(first, "x");
    assertEquals(lost.generation(), issuedAgain.generation());
    requireEqual(
        "COORD-7/same-epoch-fenced",
        "a token of the time that was lost is refused, whatever its epoch and generation",
        RecordResult.FENCED,
        record(lost, "late"));
    assertEquals(RecordResult.RECORDED, record(issuedAgain, "mine"));
  }

  /** Copies the database; the instance is open again afterwards, so under the next epoch. */
  private void keep() throws IOException {
    whileClosed(() -> restores().keep());
  }

  private void restore(boolean withMark) throws IOException {
    whileClosed(() -> restores().restore(withMark));
  }
}
