package io.stillpoint.tck.coordination;

import static io.stillpoint.tck.harness.ContractAssertions.require;
import static io.stillpoint.tck.harness.ContractAssertions.requireEqual;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.coordination.FencingToken;
import io.stillpoint.api.coordination.NewPublication;
import io.stillpoint.api.coordination.Ownership;
import io.stillpoint.api.coordination.Ownership.RecordResult;
import io.stillpoint.api.coordination.Publications.PublishResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Verifies that a resource has one owner at a time and that former owners are fenced. */
@Tag("COORD-4")
public abstract class OwnershipContract extends CoordinationContractTest {
  private static final int CONTENDERS = 8;

  private RecordResult record(FencingToken token, String action) {
    return ownership().record(token, action, text("value of " + action), defaultDeadline());
  }

  private List<Ownership.Action> actions(FencingToken token) {
    return ownership().actions(token.kind(), token.subject(), 0, 10_000, defaultDeadline());
  }

  @Test
  void allowsOneOwnerPerResource() {
    assertEquals(Optional.empty(), ownership().current("r", defaultDeadline()));
    FencingToken first = acquire("r", "x");
    assertEquals(FencingToken.Kind.RESOURCE, first.kind());
    assertEquals("r", first.subject());
    assertEquals("x", first.owner());
    assertEquals(1, first.generation());
    assertEquals(coordinationStore().epoch(defaultDeadline()).number(), first.epoch());
    assertEquals(Optional.of(first), ownership().current("r", defaultDeadline()));
    requireEqual(
        "COORD-4/begun-once",
        "acquiring a resource that already has an owner fails",
        new Ownership.AcquireResult.Lost(Optional.of(first)),
        ownership().acquire("r", "y", defaultDeadline()));
    FencingToken second = takeOver(first, "y");
    requireEqual(
        "COORD-4/generation", "a takeover increments the generation", 2L, second.generation());
    requireEqual(
        "COORD-4/replaced",
        "a takeover with an outdated token fails",
        new Ownership.AcquireResult.Lost(Optional.of(second)),
        ownership().takeOver(first, "z", defaultDeadline()));
    assertEquals(1, acquire("another", "x").generation());
  }

  @Test
  void letsOneConcurrentTakeoverWin() throws Exception {
    repeat(10, round -> raceTakeovers("r" + round));
  }

  private void raceTakeovers(String resource) throws Exception {
    FencingToken first = acquire(resource, "x");
    List<Ownership.AcquireResult> results =
        race(
            "takeovers",
            CONTENDERS,
            i -> () -> ownership().takeOver(first, "y" + i, defaultDeadline()));
    long won = results.stream().filter(Ownership.AcquireResult.Won.class::isInstance).count();
    requireEqual("COORD-4/one-wins", "exactly one concurrent takeover wins", 1L, won);
    FencingToken current = ownership().current(resource, defaultDeadline()).orElseThrow();
    assertEquals(2, current.generation());
    require(
        "COORD-4/one-wins",
        "the winner is the current owner",
        results.contains(new Ownership.AcquireResult.Won(current)),
        () -> current);
  }

  @Test
  void rejectsActionsOfFormerOwner() {
    FencingToken first = acquire("r", "x");
    assertEquals(RecordResult.RECORDED, record(first, "a"));
    FencingToken second = takeOver(first, "y");
    requireEqual(
        "COORD-4/fenced",
        "an action by a former owner is not recorded",
        RecordResult.FENCED,
        record(first, "b"));
    assertEquals(RecordResult.RECORDED, record(second, "c"));
    assertEquals(
        List.of("a", "c"), actions(second).stream().map(Ownership.Action::action).toList());
    assertEquals(
        List.of(first, second), actions(second).stream().map(Ownership.Action::token).toList());
    assertEquals(text("value of c"), actions(second).get(1).value());
    long after = actions(second).get(0).sequence();
    assertEquals(
        List.of("c"),
        ownership().actions(second.kind(), "r", after, 10, defaultDeadline()).stream()
            .map(Ownership.Action::action)
            .toList());
    assertEquals(1, ownership().actions(second.kind(), "r", 0, 1, defaultDeadline()).size());
  }

  @Test
  void recordsEachActionOnce() {
    FencingToken first = acquire("r", "x");
    assertEquals(RecordResult.RECORDED, record(first, "a"));
    requireEqual(
        "COORD-4/recorded-once",
        "repeating an action returns EXISTING",
        RecordResult.EXISTING,
        record(first, "a"));
    FencingToken second = takeOver(first, "y");
    assertEquals(RecordResult.EXISTING, record(second, "a"));
    requireEqual(
        "COORD-4/recorded-once",
        "a former owner still learns that its action was recorded",
        RecordResult.EXISTING,
        record(first, "a"));
    assertEquals(1, actions(first).size());
    assertEquals(RecordResult.RECORDED, record(acquire("another", "x"), "a"));
  }

  @Test
  void purgesActionsForCurrentOwnerOnly() {
    FencingToken first = acquire("r", "x");
    FencingToken another = acquire("another", "x");
    record(another, "a");
    for (int i = 0; i < 5; i++) {
      record(first, "a" + i);
    }
    long upTo = actions(first).get(3).sequence();
    FencingToken second = takeOver(first, "y");
    requireEqual(
        "COORD-4/forget-fenced",
        "a former owner cannot purge actions",
        List.of(0, 5),
        List.of(ownership().purge(first, upTo, 10, defaultDeadline()), actions(first).size()));
    requireEqual(
        "COORD-4/forget-bounded",
        "purge removes the oldest actions, up to the limit",
        List.of(3, "a3"),
        List.of(
            ownership().purge(second, upTo, 3, defaultDeadline()), actions(first).get(0).action()));
    requireEqual(
        "COORD-4/forget-up-to",
        "purge keeps actions after the given sequence number",
        List.of(1, 0, "a4"),
        List.of(
            ownership().purge(second, upTo, 3, defaultDeadline()),
            ownership().purge(second, upTo, 3, defaultDeadline()),
            actions(first).get(0).action()));
    assertEquals(1, actions(another).size());
    assertEquals(RecordResult.RECORDED, record(second, "a0"), "a purged action name can be reused");
  }

  /**
   * A takeover waits for an in-flight action, so the former owner's actions are final when it
   * returns.
   */
  @Test
  void recordsNoStaleActionAfterTakeover() throws Exception {
    repeat(
        20,
        round -> {
          FencingToken first = acquire("r" + round, "x");
          List<Callable<List<Ownership.Action>>> callers = new ArrayList<>();
          callers.add(() -> {
            for (int i = 0; record(first, "a" + i) == RecordResult.RECORDED; i++) {
              if (i == 100_000) {
                throw new AssertionError("never fenced");
              }
            }
            return null;
          });
          callers.add(() -> actions(takeOver(first, "y")));
          List<Ownership.Action> atTakeover = race("actions and a takeover", callers).get(1);
          requireEqual(
              "COORD-4/no-stale-action",
              "no action of the former owner is recorded after the takeover",
              atTakeover,
              actions(first));
        });
  }

  @Test
  void fencesJobTokenOnNextClaim() {
    addJob("a");
    FencingToken first = requireClaim("x", ONE_HOUR).token();
    assertEquals(RecordResult.RECORDED, record(first, "one"));
    jobs().release(first, Duration.ZERO, defaultDeadline());
    requireEqual(
        "COORD-4/job-released",
        "a worker that released its job cannot record actions",
        RecordResult.FENCED,
        record(first, "two"));
    FencingToken second = requireClaim("y", ONE_HOUR).token();
    requireEqual(
        "COORD-4/job-fenced",
        "a job's former owner cannot record actions",
        RecordResult.FENCED,
        record(first, "two"));
    assertEquals(RecordResult.RECORDED, record(second, "two"));
    assertEquals(2, actions(second).size());
    jobs().complete(second, text(""), defaultDeadline());
    assertEquals(RecordResult.FENCED, record(second, "three"));
  }

  /** Simulates an owner that pauses before its upload and resumes after a takeover. */
  @Test
  void rejectsPublicationByFormerOwner(@TempDir Path store) throws Exception {
    FencingToken first = acquire("backup", "x");
    FencingToken second = takeOver(first, "y");
    upload(store, second, "good");
    assertEquals(
        PublishResult.Created.class, publish(second, "manifest").getClass(), "the owner publishes");
    upload(store, first, "late");
    requireEqual(
        "COORD-4/objects-apart",
        "two owners' objects have different names",
        List.of("good", "late"),
        List.of(
            Files.readString(store.resolve(second.name())),
            Files.readString(store.resolve(first.name()))));
    requireEqual(
        "COORD-4/publish-fenced",
        "a former owner cannot publish",
        new PublishResult.Fenced(),
        publish(first, "another manifest"));
    assertEquals(Optional.empty(), publications().find("another manifest", defaultDeadline()));
    String published =
        publications()
            .parts(
                publications().find("manifest", defaultDeadline()).orElseThrow().id(),
                defaultDeadline())
            .get(0)
            .utf8();
    assertEquals("good", Files.readString(store.resolve(published)));
  }

  private static void upload(Path store, FencingToken owner, String content) throws IOException {
    Files.writeString(store.resolve(owner.name()), content);
  }

  private PublishResult publish(FencingToken owner, String name) {
    return publications()
        .publish(
            new NewPublication(
                name, text("digest"), List.of(), List.of(text(owner.name())), Optional.of(owner)),
            defaultDeadline());
  }
}
