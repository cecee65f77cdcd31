package io.stillpoint.tck.coordination;

import static io.stillpoint.tck.harness.ContractAssertions.require;
import static io.stillpoint.tck.harness.ContractAssertions.requireEqual;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.FencingToken;
import io.stillpoint.api.coordination.Intent;
import io.stillpoint.api.coordination.Intents;
import io.stillpoint.api.coordination.JobQueue.Claim;
import io.stillpoint.api.coordination.JobQueue.ClaimStatus;
import io.stillpoint.api.coordination.NewPublication;
import io.stillpoint.api.coordination.PinnedRevision;
import io.stillpoint.api.coordination.Publication;
import io.stillpoint.api.coordination.StoreTransfer;
import io.stillpoint.api.coordination.StoreTransfer.Contents;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.tck.harness.Contracts;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Verifies the {@link StoreTransfer} facet. */
@Tag("COORD-11")
public abstract class TransferContract extends CoordinationContractTest {
  private StoreTransfer transfer() {
    Optional<StoreTransfer> facet = coordinationStore().transfer();
    requireObservable(facet.isPresent(), "the StoreTransfer facet");
    return facet.orElseThrow();
  }

  private Intents intents() {
    return coordinationStore().intents();
  }

  /** Adds one object of each kind and state, and returns the claim of the unfinished job. */
  private Claim fill(String name) {
    Deadline deadline = defaultDeadline();
    VersionedRow row = keyValues().create("c", name, text(name), deadline);
    keyValues().create("other", name, text(""), deadline);
    intents().begin(name + "-done", name, "kind", text("first"), deadline);
    intents().complete(name + "-done", text("result"), deadline);
    intents().begin(name, name, "kind", text("second"), deadline);
    addJob(name + "-done");
    jobs().complete(requireClaim("x", ONE_HOUR).token(), text("result"), deadline);
    addJob(name);
    Claim claim = requireClaim("x", ONE_HOUR);
    jobs().checkpoint(claim.token(), text("progress"), ONE_HOUR, deadline);
    jobs().cancel(name, deadline);
    List<PinnedRevision> sources = List.of(new PinnedRevision("c", name, row.revision()));
    List<Bytes> parts = List.of(text("b"), text("a"));
    publications()
        .publish(new NewPublication(name, text(name), sources, parts, Optional.empty()), deadline);
    return claim;
  }

  private List<?> read(String name) {
    Deadline deadline = defaultDeadline();
    Optional<Publication> publication = publications().find(name, deadline);
    return List.of(
        keyValues().list("c", "", 10, deadline),
        keyValues().list("other", "", 10, deadline),
        intents().active(deadline),
        intents().begin(name + "-done", name, "kind", text(""), deadline),
        jobs().find(name + "-done", deadline),
        jobs().unfinished("q", 10, deadline).stream()
            .map(job -> List.of(job.id(), job.payload(), job.progress(), job.cancelled()))
            .toList(),
        publication,
        publication.map(found -> publications().parts(found.id(), deadline)),
        publication.map(found -> publications().sources(found.id(), deadline)));
  }

  @Test
  @Tag(Contracts.CENTRAL)
  void replacesEverythingWithWhatWasExported() {
    fill("kept");
    List<?> before = read("kept");
    Contents contents = transfer().export(defaultDeadline());
    fill("later");
    transfer().replace(contents, defaultDeadline());
    requireEqual("COORD-11/same", "the store has the exported contents", before, read("kept"));
    assertEquals(Optional.empty(), publications().find("later", defaultDeadline()));
  }

  @Test
  void continuesAboveItsOwnEpochAndRevisions() {
    requireNoStepBack(0);
  }

  @Test
  void continuesAboveEpochAndRevisionsOfContents() {
    requireNoStepBack(1_000_000);
  }

  private void requireNoStepBack(long lead) {
    Claim old = fill("a");
    Contents own = transfer().export(defaultDeadline());
    long later = keyValues().create("c", "later", text(""), defaultDeadline()).revision();
    transfer()
        .replace(
            new Contents(
                own.epoch() + lead,
                own.revision() + lead,
                own.rows(),
                own.intents(),
                own.jobs(),
                own.publications()),
            defaultDeadline());

    ClaimStatus status = jobs().checkpoint(old.token(), text(""), ONE_HOUR, defaultDeadline());
    requireEqual("COORD-11/fenced", "earlier tokens are fenced", ClaimStatus.FENCED, status);
    FencingToken token = requireClaim("y", ONE_HOUR).token();
    require(
        "COORD-11/token",
        "a new token has a higher epoch and generation",
        token.epoch() > own.epoch() + lead && token.generation() == 2,
        () -> token);
    long revision = keyValues().create("c", "new", text(""), defaultDeadline()).revision();
    require(
        "COORD-11/revision",
        "a new revision exceeds those of both stores",
        revision > Math.max(later, own.revision() + lead),
        () -> revision);
  }

  @Test
  void changesNothingIfReplacementFails() {
    fill("a");
    List<?> before = read("a");
    Contents own = transfer().export(defaultDeadline());
    // A store with a unique key fails on the duplicate, after it has deleted what it held. The
    // contract does not require that, so other stores may accept these contents.
    Intent any = own.intents().get(1);
    Contents duplicate = new Contents(1, 1, List.of(), List.of(any, any), List.of(), List.of());
    try {
      transfer().replace(duplicate, defaultDeadline());
      noteUnobserved("a failed replacement, because the store accepts an intent twice");
    } catch (StorageException e) {
      requireEqual("COORD-11/atomic", "a failed replacement changes nothing", before, read("a"));
    }
  }
}
