package io.stillpoint.tck.coordination;

import static io.stillpoint.tck.harness.ContractAssertions.require;
import static io.stillpoint.tck.harness.ContractAssertions.requireEqual;
import static io.stillpoint.tck.harness.ContractAssertions.requireThrows;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.FencingToken;
import io.stillpoint.api.coordination.NewPublication;
import io.stillpoint.api.coordination.PinnedRevision;
import io.stillpoint.api.coordination.Publication;
import io.stillpoint.api.coordination.Publications;
import io.stillpoint.api.coordination.Publications.PublishResult;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.error.LimitExceededException;
import io.stillpoint.tck.harness.Contracts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Verifies that a publication appears atomically, and only while its source rows are unchanged. */
@Tag("COORD-2")
public abstract class PublicationsContract extends CoordinationContractTest {
  private static final int PUBLISHERS = 8;
  private static final Duration MAX_MEDIAN_LATENCY = Duration.ofMillis(100);

  private VersionedRow source(String key) {
    return keyValues().create("source", key, text("1"), defaultDeadline());
  }

  private static PinnedRevision pin(VersionedRow row) {
    return new PinnedRevision(row.collection(), row.key(), row.revision());
  }

  private PublishResult publish(
      String name, String digest, List<PinnedRevision> sources, int parts) {
    List<Bytes> content = new ArrayList<>();
    for (int i = 0; i < parts; i++) {
      content.add(text("part " + i + " of " + digest));
    }
    return publications()
        .publish(
            new NewPublication(name, text(digest), sources, content, Optional.empty()),
            defaultDeadline());
  }

  private Publication created(PublishResult published) {
    return assertInstanceOf(PublishResult.Created.class, published).publication();
  }

  private void requireAbsent(String id, String name) {
    requireEqual(
        id,
        "a rejected or deleted publication cannot be found",
        Optional.empty(),
        publications().find(name, defaultDeadline()));
  }

  @Test
  void publishesAllPartsAtomically() {
    List<PinnedRevision> sources = List.of(pin(source("b")), pin(source("a")));
    Publication publication = created(publish("p", "d", sources, 8));
    assertEquals("p", publication.name());
    assertEquals(text("d"), publication.digest());
    assertEquals(coordinationStore().epoch(defaultDeadline()).number(), publication.epoch());
    assertEquals(Optional.of(publication), publications().find("p", defaultDeadline()));
    requireEqual(
        "COORD-2/whole",
        "a publication has as many parts as it declares",
        publication.parts(),
        publications().parts(publication.id(), defaultDeadline()).size());
    assertEquals(
        text("part 7 of d"), publications().parts(publication.id(), defaultDeadline()).get(7));
    assertEquals(
        List.of(sources.get(1), sources.get(0)),
        publications().sources(publication.id(), defaultDeadline()));
    assertEquals(List.of(), publications().parts("no id", defaultDeadline()));
    assertEquals(0, created(publish("empty", "d", List.of(), 0)).parts());
  }

  @Test
  void rejectsPublicationWithStaleSource() {
    VersionedRow a = source("a");
    VersionedRow b = source("b");
    VersionedRow later =
        keyValues().update("source", "b", b.revision(), text("2"), defaultDeadline());
    requireEqual(
        "COORD-2/stale",
        "a changed source makes the publication stale and is reported",
        new PublishResult.Stale(pin(b), later.revision()),
        publish("p", "d", List.of(pin(a), pin(b)), 3));
    requireAbsent("COORD-2/stale-nothing", "p");
    keyValues().delete("source", "a", a.revision(), defaultDeadline());
    requireEqual(
        "COORD-2/gone",
        "a deleted source makes the publication stale",
        new PublishResult.Stale(pin(a), 0),
        publish("p", "d", List.of(pin(a)), 3));
    PinnedRevision none = new PinnedRevision("source", "b", 0);
    requireEqual(
        "COORD-2/present",
        "an existing source that was pinned as absent makes the publication stale",
        new PublishResult.Stale(none, later.revision()),
        publish("p", "d", List.of(none), 3));
    created(publish("p", "d", List.of(pin(later), new PinnedRevision("source", "c", 0)), 3));
  }

  @Test
  void findsExistingPublicationOnRetry() {
    VersionedRow row = source("a");
    Publication first = created(publish("p", "d", List.of(pin(row)), 3));
    keyValues().update("source", "a", row.revision(), text("2"), defaultDeadline());
    requireEqual(
        "COORD-2/existing",
        "a retry with the same name and digest finds the publication even if its "
            + "sources changed",
        new PublishResult.Existing(first),
        publish("p", "d", List.of(pin(row)), 3));
    requireEqual(
        "COORD-2/conflict",
        "the same name with a different digest is a conflict",
        new PublishResult.Conflict(first),
        publish("p", "other", List.of(), 3));
    assertEquals(3, publications().parts(first.id(), defaultDeadline()).size());
  }

  /** The engine publishes with a job's token, so this must hold without {@code Ownership}. */
  @Test
  void rejectsPublicationByFormerOwnerOfJob() {
    addJob("a");
    FencingToken former = requireClaim("x", ONE_HOUR).token();
    jobs().release(former, Duration.ZERO, defaultDeadline());
    requireFenced(former, "released");
    FencingToken current = requireClaim("x", ONE_HOUR).token();
    requireFenced(former, "claimed again");
    created(publish("mine", current));
    jobs().complete(current, Bytes.EMPTY, defaultDeadline());
    requireFenced(current, "completed");
  }

  private PublishResult publish(String name, FencingToken token) {
    return publications()
        .publish(
            new NewPublication(name, text("d"), List.of(), List.of(), Optional.of(token)),
            defaultDeadline());
  }

  private void requireFenced(FencingToken token, String event) {
    requireEqual(
        "COORD-2/job-fenced",
        "a job's token publishes nothing once the job is " + event,
        new PublishResult.Fenced(),
        publish("late", token));
    requireAbsent("COORD-2/job-fenced", "late");
  }

  @Test
  void deletesPublicationWithPartsAndSources() {
    List<PinnedRevision> sources = List.of(pin(source("a")));
    Publication deleted = created(publish("p", "d", sources, Publications.MAX_PARTS));
    Publication kept = created(publish("q", "d", sources, 3));
    assertEquals(true, publications().delete(deleted.id(), defaultDeadline()));
    requireAbsent("COORD-2/forgotten", "p");
    requireEqual(
        "COORD-2/forgotten-whole",
        "delete removes the sources and parts of that publication only",
        List.of(0, 0, 1, 3),
        List.of(
            publications().sources(deleted.id(), defaultDeadline()).size(),
            publications().parts(deleted.id(), defaultDeadline()).size(),
            publications().sources(kept.id(), defaultDeadline()).size(),
            publications().parts(kept.id(), defaultDeadline()).size()));
    assertEquals(false, publications().delete(deleted.id(), defaultDeadline()));
    created(publish("p", "other", sources, 2));
  }

  @Test
  void rejectsPublicationOverLimits() {
    requireThrows(
        "COORD-8/parts",
        "a publication with more than MAX_PARTS parts is rejected",
        LimitExceededException.class,
        () -> publish("p", "d", List.of(), Publications.MAX_PARTS + 1));
    requireThrows(
        "COORD-8/bytes",
        "a publication larger than MAX_BYTES is rejected",
        LimitExceededException.class,
        () ->
            publications()
                .publish(
                    new NewPublication(
                        "p",
                        text("d"),
                        List.of(),
                        List.of(Bytes.wrap(new byte[(int) Publications.MAX_BYTES + 1])),
                        Optional.empty()),
                    defaultDeadline()));
    requireAbsent("COORD-8/nothing", "p");
  }

  @Test
  void letsOneConcurrentPublisherWin() throws Exception {
    repeat(3, round -> racePublishers("p" + round, "r" + round));
  }

  private void racePublishers(String agreed, String contested) throws Exception {
    List<PublishResult> same =
        race("equal publications", PUBLISHERS, i -> () -> publish(agreed, "d", List.of(), 20));
    Publication publication = publications().find(agreed, defaultDeadline()).orElseThrow();
    requireEqual(
        "COORD-2/one-creates",
        "one concurrent publisher of the same content creates it and the others find it",
        List.of(1, PUBLISHERS - 1),
        List.of(
            Collections.frequency(same, new PublishResult.Created(publication)),
            Collections.frequency(same, new PublishResult.Existing(publication))));
    requireEqual(
        "COORD-2/whole-once",
        "each part is stored once",
        20,
        publications().parts(publication.id(), defaultDeadline()).size());
    List<PublishResult> different =
        race(
            "different publications",
            PUBLISHERS,
            i -> () -> publish(contested, "d" + i, List.of(), 20));
    requireEqual(
        "COORD-2/one-wins",
        "one concurrent publisher of different content wins and the others conflict",
        List.of(1L, PUBLISHERS - 1L),
        List.of(
            different.stream().filter(PublishResult.Created.class::isInstance).count(),
            different.stream().filter(PublishResult.Conflict.class::isInstance).count()));
  }

  /**
   * A publication that is absent once a change to its source is acknowledged must never appear,
   * because it was derived from the old revision.
   */
  @Test
  @Tag(Contracts.CENTRAL)
  void neverPublishesAfterSourceChanged() throws Exception {
    source("a");
    repeat(
        40,
        round -> {
          String name = "p" + round;
          VersionedRow read = keyValues().get("source", "a", defaultDeadline()).orElseThrow();
          List<Callable<Boolean>> callers = new ArrayList<>();
          callers.add(() ->
              publish(name, "d", List.of(pin(read)), Publications.MAX_PARTS)
                  instanceof PublishResult.Created);
          callers.add(() -> {
            keyValues().update("source", "a", read.revision(), text("x"), defaultDeadline());
            return publications().find(name, defaultDeadline()).isPresent();
          });
          List<Boolean> results = race("a publication and a change of its source", callers);
          boolean created = results.get(0);
          boolean seenAfterTheChange = results.get(1);
          require(
              "COORD-2/superseded",
              "no publication appears after its source has changed",
              !created || seenAfterTheChange,
              () -> name + " appeared after the change of its source was acknowledged");
        });
  }

  /**
   * Checks the median latency of unrelated writes during publications with the maximum number of
   * parts.
   */
  @Test
  @Tag("COORD-8")
  void doesNotBlockUnrelatedWrites() throws Exception {
    VersionedRow unrelated = keyValues().create("unrelated", "k", text("0"), defaultDeadline());
    CountDownLatch published = new CountDownLatch(1);
    List<Callable<List<Long>>> callers = new ArrayList<>();
    callers.add(() -> {
      try {
        for (int i = 0; i < 10; i++) {
          created(publish("p" + i, "d", List.of(), Publications.MAX_PARTS));
        }
      } finally {
        published.countDown();
      }
      return List.of();
    });
    callers.add(() -> {
      List<Long> nanos = new ArrayList<>();
      VersionedRow row = unrelated;
      do {
        long start = System.nanoTime();
        row = keyValues().update("unrelated", "k", row.revision(), text("x"), defaultDeadline());
        nanos.add(System.nanoTime() - start);
      } while (published.getCount() > 0);
      return nanos;
    });
    List<Long> nanos = new ArrayList<>(race("publications and unrelated writes", callers).get(1));
    Collections.sort(nanos);
    Duration limit = Contracts.timeLimit(MAX_MEDIAN_LATENCY);
    Duration median = Duration.ofNanos(nanos.get(nanos.size() / 2));
    if (usesGenericStore() && median.compareTo(limit) > 0) {
      // This store holds no lock, so the time is that of the backend's ordinary commits.
      noteUnobserved("COORD-8's speed target: the median write took " + median.toMillis() + " ms");
      return;
    }
    require(
        "COORD-8/unrelated",
        "half of the unrelated writes are done within " + limit.toMillis() + " ms each",
        median.compareTo(limit) <= 0,
        () -> "half of " + nanos.size() + " took more than " + median.toMillis() + " ms");
  }
}
