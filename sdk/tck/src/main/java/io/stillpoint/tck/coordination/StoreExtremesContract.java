package io.stillpoint.tck.coordination;

import static io.stillpoint.tck.harness.ContractAssertions.requireEqual;
import static io.stillpoint.tck.harness.ContractAssertions.requireSameList;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.FencingToken;
import io.stillpoint.api.coordination.Intent;
import io.stillpoint.api.coordination.Intents;
import io.stillpoint.api.coordination.Intents.BeginResult;
import io.stillpoint.api.coordination.Job;
import io.stillpoint.api.coordination.JobQueue.Claim;
import io.stillpoint.api.coordination.JobQueue.ClaimStatus;
import io.stillpoint.api.coordination.NewPublication;
import io.stillpoint.api.coordination.PinnedRevision;
import io.stillpoint.api.coordination.Publications;
import io.stillpoint.api.coordination.Publications.PublishResult;
import io.stillpoint.api.coordination.StoreTransfer;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.tck.harness.Contracts;
import io.stillpoint.tck.harness.LargeEntries;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Makes the calls of a coordination store with many objects and with extreme arguments. */
@Tag(Contracts.FULL)
public abstract class StoreExtremesContract extends CoordinationContractTest {
  /** More than the usual pages of 100, 1,000 and 1,024 rows. */
  private static final int MANY = 1_100;

  /** As milliseconds, 30 days overflow an int. As seconds, so do 100 years. */
  private static final List<Duration> LONG_TIMES =
      List.of(Duration.ofDays(30), Duration.ofDays(36_500));

  @Test
  @Tag("COORD-1")
  @Tag("COORD-3")
  @Tag("COORD-5")
  void findsEverythingAmongManyObjects() {
    Intents intents = coordinationStore().intents();
    List<String> names = new ArrayList<>();
    grow(
        "rows, intents and jobs",
        3,
        MANY,
        (from, to) -> {
          for (int i = from; i < to; i++) {
            String name = "n" + (10_000 + i);
            keyValues().create("c", name, text(name), defaultDeadline());
            intents.begin(name, name, "kind", text(name), defaultDeadline());
            jobs().add(name, "q", text(name), ONE_HOUR, defaultDeadline());
            names.add(name);
          }
        });

    for (int limit : List.of(names.size(), Integer.MAX_VALUE)) {
      requireSameList(
          "COORD-1/many-rows",
          "list returns all rows up to a limit of " + limit,
          names,
          keyValues().list("c", "", limit, defaultDeadline()).stream()
              .map(VersionedRow::key)
              .toList());
      requireSameList(
          "COORD-5/many-jobs",
          "unfinished returns all jobs up to a limit of " + limit,
          names,
          jobs().unfinished("q", limit, defaultDeadline()).stream().map(Job::id).toList());
    }
    requireSameList(
        "COORD-3/many-intents",
        "active returns all intents",
        names,
        intents.active(defaultDeadline()).stream().map(Intent::key).toList());

    addJob("ready");
    Optional<Claim> claim = claim("w", ONE_HOUR);
    requireEqual(
        "COORD-5/behind-many",
        "a job is claimed behind " + names.size() + " that are delayed",
        Optional.of("ready"),
        claim.map(found -> found.job().id()));
    assertTrue(jobs().complete(claim.orElseThrow().token(), Bytes.EMPTY, defaultDeadline()));
    requireEqual(
        "COORD-5/behind-many",
        "a job is purged behind " + names.size() + " that are unfinished",
        1,
        jobs().purge("q", Duration.ZERO, Integer.MAX_VALUE, defaultDeadline()));

    Optional<StoreTransfer> transfer = coordinationStore().transfer();
    if (transfer.isPresent()) {
      transfer.get().replace(transfer.get().export(defaultDeadline()), defaultDeadline());
      StoreTransfer.Contents kept = transfer.get().export(defaultDeadline());
      requireEqual(
          "COORD-11/many",
          "an export and a replacement keep all rows, intents and jobs",
          Collections.nCopies(3, names.size()),
          List.of(kept.rows().size(), kept.intents().size(), kept.jobs().size()));
    }
  }

  @Test
  @Tag("COORD-5")
  void honorsLongLeasesDelaysAndAges() {
    for (Duration time : LONG_TIMES) {
      Deadline deadline = Deadline.after(time);
      String name = time.toDays() + " days";
      jobs().add("delayed by " + name, "q", Bytes.EMPTY, time, deadline);
      requireNoClaim("a delay of " + name);
      addJob("released for " + name);
      FencingToken token = jobs().claim("q", "w", time, deadline).orElseThrow().token();
      requireNoClaim("a lease of " + name);
      assertEquals(ClaimStatus.HELD, jobs().checkpoint(token, Bytes.EMPTY, time, deadline));
      requireNoClaim("a lease that was renewed for " + name);
      assertTrue(jobs().release(token, time, deadline));
      requireNoClaim("a release for " + name);
      addJob("kept for " + name);
      assertTrue(jobs().complete(requireClaim("w", time).token(), Bytes.EMPTY, deadline));
      requireEqual(
          "COORD-5/long-time",
          "no job is purged as older than " + name,
          0,
          jobs().purge("q", time, 10, deadline));
    }
  }

  private void requireNoClaim(String during) {
    requireEqual(
        "COORD-5/long-time",
        "no job is claimed during " + during,
        Optional.empty(),
        claim("other", ONE_HOUR));
  }

  @Test
  @Tag("COORD-1")
  void storesLongNamesAndLargeValues() {
    Deadline deadline = Deadline.after(LONG_TIMES.get(0));
    Intents intents = coordinationStore().intents();
    // The names differ only at the end, by case or by a space, which some collations ignore.
    String stem = "%_/'\u00e9\ud83d\ude00".repeat(10) + "n".repeat(400);
    List<String> names = List.of(stem + "A", stem + "a", stem + "a ");
    for (int i = 0; i < names.size(); i++) {
      String name = names.get(i);
      Bytes value = LargeEntries.value(i, 300_000);
      keyValues().create("c", name, value, deadline);
      assertInstanceOf(BeginResult.Created.class, intents.begin(name, name, "k", value, deadline));
      assertTrue(jobs().add(name, "q", value, Duration.ZERO, deadline));
      FencingToken token = requireClaim(name, ONE_HOUR).token();
      assertEquals(ClaimStatus.HELD, jobs().checkpoint(token, value, ONE_HOUR, deadline));
      assertTrue(jobs().complete(token, value, deadline));

      Job job = jobs().find(name, deadline).orElseThrow();
      requireSameList(
          "COORD-1/large-value",
          "a row, an intent and a job keep values of 300 KB",
          Collections.nCopies(5, value),
          List.of(
              keyValues().get("c", name, deadline).orElseThrow().value(),
              intents.active(deadline).get(i).payload(),
              job.payload(),
              job.progress(),
              job.result()));
    }
    requireSameList(
        "COORD-1/long-name",
        "rows keep long keys",
        names,
        keyValues().list("c", stem, 10, deadline).stream().map(VersionedRow::key).toList());
  }

  @Test
  @Tag("COORD-2")
  void publishesAtTheLimits() {
    List<PinnedRevision> sources = new ArrayList<>();
    List<Bytes> parts = new ArrayList<>();
    int length = (int) (Publications.MAX_BYTES / Publications.MAX_PARTS);
    int remainder = (int) (Publications.MAX_BYTES % Publications.MAX_PARTS);
    for (int i = 0; i < Publications.MAX_PARTS; i++) {
      sources.add(new PinnedRevision("source", "n" + (10_000 + i), 0));
      parts.add(LargeEntries.value(i, i == 0 ? length + remainder : length));
    }
    PublishResult published = publish("largest", sources, parts);
    String id = assertInstanceOf(PublishResult.Created.class, published).publication().id();
    String rule = "a publication keeps the most parts, bytes and sources that are allowed";
    requireSameList("COORD-2/largest", rule, parts, publications().parts(id, defaultDeadline()));
    requireSameList(
        "COORD-2/largest", rule, sources, publications().sources(id, defaultDeadline()));

    PinnedRevision last = sources.getLast();
    VersionedRow row = keyValues().create("source", last.key(), Bytes.EMPTY, defaultDeadline());
    requireEqual(
        "COORD-2/last-source",
        "the last of " + sources.size() + " sources is checked",
        new PublishResult.Stale(last, row.revision()),
        publish("stale", sources, List.of()));
  }

  private PublishResult publish(String name, List<PinnedRevision> sources, List<Bytes> parts) {
    return publications()
        .publish(
            new NewPublication(name, text("d"), sources, parts, Optional.empty()),
            defaultDeadline());
  }
}
