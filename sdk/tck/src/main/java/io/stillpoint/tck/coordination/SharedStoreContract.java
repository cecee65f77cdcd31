package io.stillpoint.tck.coordination;

import static io.stillpoint.tck.harness.ContractAssertions.require;
import static io.stillpoint.tck.harness.ContractAssertions.requireEqual;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.Epoch;
import io.stillpoint.api.coordination.FencingToken;
import io.stillpoint.api.coordination.Intent;
import io.stillpoint.api.coordination.Intents.BeginResult;
import io.stillpoint.api.coordination.Job;
import io.stillpoint.api.coordination.JobQueue;
import io.stillpoint.api.coordination.JobQueue.ClaimStatus;
import io.stillpoint.api.coordination.NewPublication;
import io.stillpoint.api.coordination.Ownership;
import io.stillpoint.api.coordination.PinnedRevision;
import io.stillpoint.api.coordination.Publications.PublishResult;
import io.stillpoint.api.coordination.VersionedKeyValueStore;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.support.concurrent.Wait;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.harness.Contracts;
import io.stillpoint.tck.harness.TwoProcesses;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Verifies that two instances on one database are one coordination store, and know of each other.
 * The engine relies on {@code hasOtherServers} before it moves the store or takes over a restored
 * database, so that method's default is wrong for a backend whose instances may overlap.
 */
@Tag(Contracts.FULL)
public abstract class SharedStoreContract extends CoordinationContractTest {
  private static final Duration LEASE = Duration.ofSeconds(1);

  /** Allowance for rounding and for skew between the database's clock and this process's clock. */
  private static final Duration CLOCK_TOLERANCE = Duration.ofMillis(50);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final int CALLERS = 4;

  private CoordinationStore second() {
    return storeOf(instances().get(1));
  }

  @Test
  @Tag("COORD-7")
  void knowsOfOtherInstanceAndSharesItsEpoch() throws Exception {
    requireOthers(false, "the only instance", coordinationStore());
    Epoch epoch = coordinationStore().epoch(defaultDeadline());
    addJob("a");
    FencingToken token = requireClaim("x", ONE_HOUR).token();

    try (BackendUnderTest.Instance other = backendUnderTest().open()) {
      requireOthers(true, "the earlier of two instances", coordinationStore());
      requireOthers(true, "the later of two instances", storeOf(other));
      requireUndisturbed(storeOf(other), epoch, token);
      whileClosed(() -> awaitAlone(storeOf(other), "closed"));
      requireOthers(true, "an instance that another has rejoined", storeOf(other));
      requireUndisturbed(coordinationStore(), epoch, token);
    }
    awaitAlone(coordinationStore(), "closed");
    requireUndisturbed(coordinationStore(), epoch, token);
  }

  private static void requireOthers(boolean expected, String who, CoordinationStore store) {
    requireEqual(
        "COORD-7/other-servers",
        "hasOtherServers is " + expected + " for " + who,
        expected,
        store.hasOtherServers(defaultDeadline()));
  }

  private static void awaitAlone(CoordinationStore store, String event) {
    require(
        "COORD-7/server-gone",
        "hasOtherServers becomes false once the other instance is " + event,
        Wait.until(
            defaultDeadline(), POLL_INTERVAL, () -> !store.hasOtherServers(defaultDeadline())),
        () -> "still true after two minutes");
  }

  private static void requireUndisturbed(CoordinationStore store, Epoch epoch, FencingToken token) {
    requireEqual(
        "COORD-7/shared-epoch",
        "the epoch, a lease and its token last as long as any instance is open",
        List.of(epoch, Optional.empty(), ClaimStatus.HELD),
        List.of(
            store.epoch(defaultDeadline()),
            store.jobs().claim("q", "y", ONE_HOUR, defaultDeadline()),
            store.jobs().checkpoint(token, Bytes.EMPTY, ONE_HOUR, defaultDeadline())));
  }

  @Test
  @Tag("COORD-1")
  @Tag("COORD-7")
  void coordinatesWithAnotherProcess() throws Exception {
    keyValues().create("c", "counter", text("0"), defaultDeadline());
    String epoch = coordinationStore().epoch(defaultDeadline()).toString();
    TwoProcesses.requireNoLostUpdate(
        work(),
        "COORD-1/other-process",
        instance(),
        backendUnderTest().opener(),
        child -> {
          requireOthers(true, "an instance in another process", storeOf(child));
          requireEqual(
              "COORD-7/shared-epoch",
              "another process joins the current epoch",
              epoch,
              storeOf(child).epoch(defaultDeadline()).toString());
        },
        SharedStoreContract::increment);

    if (Contracts.isBusy()) {
      noteUnobserved("hasOtherServers after a kill and after idling, which a busy run omits");
      return;
    }
    long killed = System.nanoTime();
    awaitAlone(coordinationStore(), "killed");
    // An instance that failed to renew its registration would disappear as soon as that one did.
    Duration idle = Duration.ofNanos(System.nanoTime() - killed).multipliedBy(3).dividedBy(2);
    CoordinationStore second = second();
    Deadline end = Deadline.after(idle);
    do {
      requireOthers(true, "an instance beside an idle one", coordinationStore());
    } while (Wait.pause(POLL_INTERVAL) && !end.hasPassed());
    requireOthers(true, "an instance that has been idle", second);
  }

  private static OptionalLong increment(BackendUnderTest.Instance instance) {
    VersionedKeyValueStore rows = storeOf(instance).keyValues();
    VersionedRow row = rows.get("c", "counter", defaultDeadline()).orElseThrow();
    long next = Long.parseLong(row.value().utf8()) + 1;
    try {
      rows.update("c", "counter", row.revision(), text("" + next), defaultDeadline());
      return OptionalLong.of(next);
    } catch (StaleRevisionException e) {
      return OptionalLong.empty();
    }
  }

  /** Each instance reads before the other writes, so that a cache would be filled. */
  @Test
  @Tag("COORD-1")
  @Tag("COORD-3")
  @Tag("COORD-5")
  void showsChangesToOtherInstance() {
    CoordinationStore first = coordinationStore();
    CoordinationStore second = second();
    Deadline deadline = defaultDeadline();
    Set<Long> revisions = new HashSet<>();
    List<String> names = List.of("z", "a", "y");
    for (int i = 0; i < names.size(); i++) {
      String name = names.get(i);
      CoordinationStore writer = i % 2 == 0 ? first : second;
      CoordinationStore reader = i % 2 == 0 ? second : first;
      Consumer<String> compare =
          change ->
              requireEqual(
                  "COORD-1/other-instance",
                  "both instances show the same after " + change,
                  view(writer, name),
                  view(reader, name));
      compare.accept("nothing");
      VersionedRow created = writer.keyValues().create("c", "k", text(name), deadline);
      writer.intents().begin(name, name, "kind", text(name), deadline);
      writer.jobs().add(name, "q", text(name), Duration.ZERO, deadline);
      publish(writer, name, List.of(), Optional.empty());
      compare.accept("objects were created");
      VersionedRow updated =
          writer.keyValues().update("c", "k", created.revision(), text("new"), deadline);
      writer.jobs().cancel(name, deadline);
      compare.accept("objects were changed");
      require(
          "COORD-1/shared-revisions",
          "two instances never give a row the same revision",
          revisions.add(created.revision()) && revisions.add(updated.revision()),
          () -> created + " and " + updated + " after " + revisions);
      writer.keyValues().delete("c", "k", updated.revision(), deadline);
      writer
          .publications()
          .delete(writer.publications().find(name, deadline).orElseThrow().id(), deadline);
      compare.accept("objects were deleted");
    }
    requireEqual(
        "COORD-5/shared-order",
        "the intents and jobs of two instances are listed oldest first",
        List.of(names, names),
        List.of(
            second.intents().active(deadline).stream().map(Intent::key).toList(),
            second.jobs().unfinished("q", 10, deadline).stream().map(Job::id).toList()));
  }

  private static List<?> view(CoordinationStore store, String name) {
    Deadline deadline = defaultDeadline();
    return List.of(
        store.keyValues().get("c", "k", deadline),
        store.keyValues().list("c", "", 10, deadline),
        store.intents().active(deadline),
        store.jobs().find(name, deadline),
        store.jobs().unfinished("q", 10, deadline),
        store.publications().find(name, deadline));
  }

  @Test
  @Tag("COORD-2")
  @Tag("COORD-5")
  void sharesLeasesAndFences() {
    JobQueue other = second().jobs();
    jobs().add("renewed", "kept", Bytes.EMPTY, Duration.ZERO, defaultDeadline());
    FencingToken renewed =
        jobs().claim("kept", "x", LEASE, defaultDeadline()).orElseThrow().token();
    jobs().checkpoint(renewed, Bytes.EMPTY, ONE_HOUR, defaultDeadline());
    addJob("lapsed");
    Deadline leaseEnd = Deadline.after(LEASE.minus(CLOCK_TOLERANCE));
    FencingToken lapsed = requireClaim("x", LEASE).token();

    boolean takenOver =
        Wait.until(
            defaultDeadline(),
            POLL_INTERVAL,
            () -> {
              boolean claimed = other.claim("q", "y", ONE_HOUR, defaultDeadline()).isPresent();
              work().count("claims during a lease", !claimed);
              require(
                  "COORD-5/shared-lease",
                  "a lease excludes the other instance",
                  !claimed || leaseEnd.hasPassed(),
                  () -> "claimed before its end");
              requireEqual(
                  "COORD-5/shared-lease",
                  "a renewed lease excludes the other instance",
                  Optional.empty(),
                  other.claim("kept", "y", ONE_HOUR, defaultDeadline()));
              return claimed;
            });

    require(
        "COORD-5/shared-takeover",
        "the other instance claims a job whose lease has ended",
        takenOver,
        () -> "not within two minutes");
    requireEqual(
        "COORD-5/shared-fence",
        "a claim by the other instance fences checkpoint, publish, release and complete",
        List.of(ClaimStatus.FENCED, new PublishResult.Fenced(), false, false),
        List.of(
            jobs().checkpoint(lapsed, Bytes.EMPTY, ONE_HOUR, defaultDeadline()),
            publish(coordinationStore(), "late", List.of(), Optional.of(lapsed)),
            jobs().release(lapsed, Duration.ZERO, defaultDeadline()),
            jobs().complete(lapsed, Bytes.EMPTY, defaultDeadline())));
    assertTrue(other.cancel("renewed", defaultDeadline()));
    requireEqual(
        "COORD-5/shared-cancel",
        "an owner learns of a cancellation through the other instance",
        ClaimStatus.CANCELLED,
        jobs().checkpoint(renewed, Bytes.EMPTY, ONE_HOUR, defaultDeadline()));
  }

  @Test
  @Tag("COORD-1")
  @Tag("COORD-2")
  @Tag("COORD-3")
  @Tag("COORD-5")
  void letsOneInstanceWinEachRace() throws Exception {
    repeatFor(
        Duration.ofSeconds(15),
        30,
        round -> {
          String name = "n" + round;
          Bytes value = text(name);
          Deadline deadline = defaultDeadline();
          requireOneWinner(
              "create",
              store -> unlessStale(() -> store.keyValues().create("c", name, value, deadline)));
          long revision = keyValues().get("c", name, deadline).orElseThrow().revision();
          requireOneWinner(
              "update",
              store ->
                  unlessStale(
                      () -> store.keyValues().update("c", name, revision, value, deadline)));
          AtomicInteger keys = new AtomicInteger();
          requireOneWinner(
              "begin in one scope",
              store ->
                  store
                          .intents()
                          .begin(name + "/" + keys.getAndIncrement(), name, "k", value, deadline)
                      instanceof BeginResult.Created);
          String intent = second().intents().active(deadline).get(0).key();
          requireOneWinner("complete", store -> store.intents().complete(intent, value, deadline));
          requireOneWinner(
              "add", store -> store.jobs().add(name, name, value, Duration.ZERO, deadline));
          requireOneWinner(
              "claim", store -> store.jobs().claim(name, "w", ONE_HOUR, deadline).isPresent());
          requireOneWinner(
              "publish",
              store ->
                  publish(store, name, List.of(), Optional.empty())
                      instanceof PublishResult.Created);
          if (findOwnership().isPresent()) {
            requireOneWinner(
                "acquire",
                store ->
                    store.ownership().acquire(name, "w" + keys.getAndIncrement(), deadline)
                        instanceof Ownership.AcquireResult.Won);
          }
          requireNoPublicationAfterChange(keyValues().get("c", name, deadline).orElseThrow());
        });
  }

  private void requireOneWinner(String call, Predicate<CoordinationStore> wins) throws Exception {
    List<CoordinationStore> stores = List.of(coordinationStore(), second());
    List<Boolean> results =
        race("calls of " + call, CALLERS, caller -> () -> wins.test(stores.get(caller % 2)));
    requireEqual(
        "COORD-1/one-winner",
        "of concurrent calls of " + call + " through two instances, one wins",
        1,
        Collections.frequency(results, true));
  }

  /** A publication that is absent once its source has changed must never appear. */
  private void requireNoPublicationAfterChange(VersionedRow source) throws Exception {
    CoordinationStore second = second();
    String name = "from " + source.key();
    List<PinnedRevision> pinned = List.of(new PinnedRevision("c", source.key(), source.revision()));
    List<Boolean> results =
        race(
            "a publication and a change of its source",
            List.of(
                () ->
                    publish(second, name, pinned, Optional.empty())
                        instanceof PublishResult.Created,
                () -> {
                  keyValues().delete("c", source.key(), source.revision(), defaultDeadline());
                  return publications().find(name, defaultDeadline()).isPresent();
                }));
    boolean created = results.get(0);
    boolean seenAfterChange = results.get(1);
    require(
        "COORD-2/shared-source",
        "no publication appears after the other instance has changed its source",
        !created || seenAfterChange,
        () -> name + " did");
  }

  private static boolean unlessStale(Runnable change) {
    try {
      change.run();
      return true;
    } catch (StaleRevisionException e) {
      return false;
    }
  }

  private static PublishResult publish(
      CoordinationStore store,
      String name,
      List<PinnedRevision> sources,
      Optional<FencingToken> token) {
    return store
        .publications()
        .publish(
            new NewPublication(name, text("d"), sources, List.of(text("part")), token),
            defaultDeadline());
  }
}
