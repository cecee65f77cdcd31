package io.stillpoint.tck.coordination;

import static io.stillpoint.tck.snapshot.ContractAssertions.require;
import static io.stillpoint.tck.snapshot.ContractAssertions.requireEqual;
import static io.stillpoint.tck.snapshot.ContractAssertions.requireRefused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.NewPublication;
import io.stillpoint.api.coordination.PinnedRevision;
import io.stillpoint.api.coordination.Publication;
import io.stillpoint.api.coordination.Publications;
import io.stillpoint.api.coordination.Publications.PublishResult;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.error.LimitExceededException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Parts that appear whole, on sources that are current, or not at all. */
@Tag("COORD-2")
public abstract class PublicationsContract extends CoordinationContractTest {
  private static final int PUBLISHERS = 8;
  private static final Duration UNRELATED = Duration.ofMillis(100);

  private VersionedRow source(String key) {
    return revisions().create("source", key, text("1"), defaultDeadline());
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

  private void requireNothing(String id, String name) {
    requireEqual(
        id,
        "a publication that is refused leaves nothing",
        Optional.empty(),
        publications().find(name, defaultDeadline()));
  }

  @Test
  void aPublicationAppearsWhole() {
    List<PinnedRevision> sources = List.of(pin(source("b")), pin(source("a")));
    Publication publication = created(publish("p", "d", sources, 8));
    assertEquals("p", publication.name());
    assertEquals(text("d"), publication.digest());
    assertEquals(instance().coordination().epoch(defaultDeadline()).number(), publication.epoch());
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
  void aSourceThatMovedOnRefusesIt() {
    VersionedRow a = source("a");
    VersionedRow b = source("b");
    VersionedRow later =
        revisions().update("source", "b", b.revision(), text("2"), defaultDeadline());
    requireEqual(
        "COORD-2/stale",
        "a source of another revision refuses the publication and is named",
        new PublishResult.Stale(pin(b), later.revision()),
        publish("p", "d", List.of(pin(a), pin(b)), 3));
    requireNothing("COORD-2/stale-nothing", "p");
    revisions().delete("source", "a", a.revision(), defaultDeadline());
    requireEqual(
        "COORD-2/gone",
        "a source that is gone refuses the publication",
        new PublishResult.Stale(pin(a), 0),
        publish("p", "d", List.of(pin(a)), 3));
    PinnedRevision none = new PinnedRevision("source", "b", 0);
    requireEqual(
        "COORD-2/there",
        "a source that must not be there refuses the publication",
        new PublishResult.Stale(none, later.revision()),
        publish("p", "d", List.of(none), 3));
    created(publish("p", "d", List.of(pin(later), new PinnedRevision("source", "c", 0)), 3));
  }

  @Test
  void aRepetitionFindsIt() {
    VersionedRow row = source("a");
    Publication first = created(publish("p", "d", List.of(pin(row)), 3));
    revisions().update("source", "a", row.revision(), text("2"), defaultDeadline());
    requireEqual(
        "COORD-2/existing",
        "the same name and digest is the same publication, whatever its sources are now",
        new PublishResult.Existing(first),
        publish("p", "d", List.of(pin(row)), 3));
    requireEqual(
        "COORD-2/conflict",
        "the same name with other content is refused",
        new PublishResult.Conflict(first),
        publish("p", "other", List.of(), 3));
    assertEquals(3, publications().parts(first.id(), defaultDeadline()).size());
  }

  @Test
  void aForgottenPublicationLeavesNothing() {
    List<PinnedRevision> sources = List.of(pin(source("a")));
    Publication forgotten = created(publish("p", "d", sources, Publications.MAX_PARTS));
    Publication kept = created(publish("q", "d", sources, 3));
    assertEquals(true, publications().delete(forgotten.id(), defaultDeadline()));
    requireNothing("COORD-2/forgotten", "p");
    requireEqual(
        "COORD-2/forgotten-whole",
        "a forgotten publication has no sources and parts, and the others have theirs",
        List.of(0, 0, 1, 3),
        List.of(
            publications().sources(forgotten.id(), defaultDeadline()).size(),
            publications().parts(forgotten.id(), defaultDeadline()).size(),
            publications().sources(kept.id(), defaultDeadline()).size(),
            publications().parts(kept.id(), defaultDeadline()).size()));
    assertEquals(false, publications().delete(forgotten.id(), defaultDeadline()));
    created(publish("p", "other", sources, 2));
  }

  @Test
  void whatIsTooLargeIsRefusedBeforeAnyLook() {
    requireRefused(
        "COORD-8/parts",
        "more parts than one short transaction takes are refused",
        LimitExceededException.class,
        () -> publish("p", "d", List.of(), Publications.MAX_PARTS + 1));
    requireRefused(
        "COORD-8/bytes",
        "more bytes than one short transaction takes are refused",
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
    requireNothing("COORD-8/nothing", "p");
  }

  @Test
  void ofManyPublishersOneCreates() throws Exception {
    List<PublishResult> same = Race.run(PUBLISHERS, i -> () -> publish("p", "d", List.of(), 20));
    Publication publication = publications().find("p", defaultDeadline()).orElseThrow();
    requireEqual(
        "COORD-2/one-creates",
        "of publishers of the same content one creates and the others find it",
        List.of(1, PUBLISHERS - 1),
        List.of(
            Collections.frequency(same, new PublishResult.Created(publication)),
            Collections.frequency(same, new PublishResult.Existing(publication))));
    requireEqual(
        "COORD-2/whole-once",
        "its parts are there once",
        20,
        publications().parts(publication.id(), defaultDeadline()).size());
    List<PublishResult> different =
        Race.run(PUBLISHERS, i -> () -> publish("r", "d" + i, List.of(), 20));
    requireEqual(
        "COORD-2/one-wins",
        "of publishers of different content one creates and the others are refused",
        List.of(1L, PUBLISHERS - 1L),
        List.of(
            different.stream().filter(PublishResult.Created.class::isInstance).count(),
            different.stream().filter(PublishResult.Conflict.class::isInstance).count()));
  }

  /**
   * A publication that was not there after its source's change had been acknowledged must not
   * appear later: it would stand on a superseded source.
   */
  @Test
  void noneAppearsAfterItsSourceMovedOn() throws Exception {
    VersionedRow row = source("a");
    for (int round = 0; round < 40; round++) {
      String name = "p" + round;
      VersionedRow read = row;
      List<Callable<Boolean>> callers = new ArrayList<>();
      callers.add(
          () ->
              publish(name, "d", List.of(pin(read)), Publications.MAX_PARTS)
                  instanceof PublishResult.Created);
      callers.add(
          () -> {
            revisions().update("source", "a", read.revision(), text("x"), defaultDeadline());
            return publications().find(name, defaultDeadline()).isPresent();
          });
      List<Boolean> ended = Race.run(callers);
      boolean created = ended.get(0);
      boolean seenAfterTheChange = ended.get(1);
      require(
          "COORD-2/superseded",
          "no publication appears on a source that has moved on",
          !created || seenAfterTheChange,
          () -> name + " appeared after the change of its source was acknowledged");
      row = revisions().get("source", "a", defaultDeadline()).orElseThrow();
    }
  }

  /** Most of the writes beside the largest publications are done in the bound. */
  @Test
  @Tag("COORD-8")
  void unrelatedWritesGoOnMeanwhile() throws Exception {
    VersionedRow unrelated = revisions().create("unrelated", "k", text("0"), defaultDeadline());
    CountDownLatch published = new CountDownLatch(1);
    List<Callable<List<Long>>> callers = new ArrayList<>();
    callers.add(
        () -> {
          try {
            for (int i = 0; i < 10; i++) {
              created(publish("p" + i, "d", List.of(), Publications.MAX_PARTS));
            }
          } finally {
            published.countDown();
          }
          return List.of();
        });
    callers.add(
        () -> {
          List<Long> nanos = new ArrayList<>();
          VersionedRow row = unrelated;
          do {
            long began = System.nanoTime();
            row =
                revisions().update("unrelated", "k", row.revision(), text("x"), defaultDeadline());
            nanos.add(System.nanoTime() - began);
          } while (published.getCount() > 0);
          return nanos;
        });
    List<Long> nanos = new ArrayList<>(Race.run(callers).get(1));
    Collections.sort(nanos);
    Duration median = Duration.ofNanos(nanos.get(nanos.size() / 2));
    require(
        "COORD-8/unrelated",
        "half of the unrelated writes are done within " + UNRELATED.toMillis() + " ms each",
        median.compareTo(UNRELATED) <= 0,
        () -> "half of " + nanos.size() + " took more than " + median.toMillis() + " ms");
  }
}
