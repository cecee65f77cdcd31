package io.stillpoint.postgres.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.FencingToken;
import io.stillpoint.api.coordination.NewPublication;
import io.stillpoint.api.coordination.Ownership.AcquireResult;
import io.stillpoint.api.coordination.Ownership.RecordResult;
import io.stillpoint.api.coordination.PinnedRevision;
import io.stillpoint.api.coordination.Publications.PublishResult;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.postgres.LockWaits;
import io.stillpoint.postgres.Started;
import io.stillpoint.postgres.TestServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * What a change looked at stays so until its commit. Another session, in the way of the change's
 * last statement, has it wait there, and lets it go at the end.
 */
class HeldRowsTest {
  private final String database = TestServer.createDatabase();
  private Started started;
  private CoordinationStore store;

  @BeforeEach
  void start() {
    started = Started.serving(TestServer.address(database));
    store = started.instance.coordination();
  }

  @AfterEach
  void close() {
    started.close();
    TestServer.dropDatabase(database);
  }

  private static Deadline soon() {
    return Deadline.after(Duration.ofSeconds(20));
  }

  /** A session in the middle of a transaction that has run a statement. */
  private Connection inTheWay(String sql) throws SQLException {
    Connection other = TestServer.connect(database);
    other.setSchema("stillpoint");
    other.setAutoCommit(false);
    try (Statement statement = other.createStatement()) {
      statement.execute(sql);
    }
    return other;
  }

  private Connection publishing(String name) throws SQLException {
    return inTheWay(
        "INSERT INTO publications (id, name, digest, epoch, parts) VALUES ('x', '"
            + name
            + "', '', 1, 0)");
  }

  private Connection recording(String subject, String action) throws SQLException {
    return inTheWay(
        "INSERT INTO owned_actions (kind, subject, action, owner, epoch, generation, token, value)"
            + " VALUES ('RESOURCE', '"
            + subject
            + "', '"
            + action
            + "', 'x', 1, 1, 'x', '')");
  }

  /** Has a change wait for another session, and an intruder wait for the change. */
  private <T, U> void requireWait(
      String promise, Connection other, Supplier<T> change, Supplier<U> intruder, Ended<T, U> ended)
      throws Exception {
    try (other) {
      CompletableFuture<T> held = CompletableFuture.supplyAsync(change);
      LockWaits.await(database, "transactionid", 1, held, "the change waits for the other session");
      CompletableFuture<U> waiting = CompletableFuture.supplyAsync(intruder);
      LockWaits.await(database, "transactionid", 2, waiting, promise);
      assertFalse(waiting.isDone(), promise);
      other.rollback();
      ended.check(held.get(20, TimeUnit.SECONDS), waiting.get(20, TimeUnit.SECONDS));
    }
  }

  private interface Ended<T, U> {
    void check(T change, U intruder);
  }

  private PublishResult publish(String name, PinnedRevision source, FencingToken by) {
    return store
        .publications()
        .publish(
            new NewPublication(
                name,
                Bytes.utf8("d"),
                source == null ? List.of() : List.of(source),
                List.of(Bytes.utf8("part")),
                Optional.ofNullable(by)),
            soon());
  }

  private FencingToken owner() {
    return assertInstanceOf(AcquireResult.Won.class, store.ownership().acquire("r", "x", soon()))
        .token();
  }

  @Test
  @Tag("COORD-2")
  void aWriterOfASourceWaitsForThePublication() throws Exception {
    VersionedRow row = store.keyValues().create("source", "a", Bytes.EMPTY, soon());
    requireWait(
        "[COORD-2/held] a source does not change before the publication's commit",
        publishing("p"),
        () -> publish("p", new PinnedRevision("source", "a", row.revision()), null),
        () -> store.keyValues().update("source", "a", row.revision(), Bytes.EMPTY, soon()),
        (published, updated) -> assertInstanceOf(PublishResult.Created.class, published));
  }

  @Test
  @Tag("COORD-2")
  void whoCreatesAnAbsentSourceWaitsForThePublication() throws Exception {
    requireWait(
        "[COORD-2/absence-held] an absent source does not appear before the publication's commit",
        publishing("p"),
        () -> publish("p", new PinnedRevision("source", "a", 0), null),
        () -> store.keyValues().create("source", "a", Bytes.EMPTY, soon()),
        (published, created) -> {
          assertInstanceOf(PublishResult.Created.class, published);
          assertEquals(
              List.of(created), store.keyValues().list("source", "", 10, soon()), "no more rows");
        });
  }

  @Test
  @Tag("COORD-4")
  void aTakeoverWaitsForAPublication() throws Exception {
    FencingToken token = owner();
    requireWait(
        "[COORD-4/publication-held] a takeover waits for a publication of the owner's",
        publishing("p"),
        () -> publish("p", null, token),
        () -> store.ownership().takeOver(token, "y", soon()),
        (published, taking) -> {
          assertInstanceOf(PublishResult.Created.class, published);
          assertInstanceOf(AcquireResult.Won.class, taking);
        });
  }

  @Test
  @Tag("COORD-4")
  void aTakeoverWaitsForAnAction() throws Exception {
    FencingToken token = owner();
    requireWait(
        "[COORD-4/action-held] a takeover waits for an action that is being recorded",
        recording("r", "a"),
        () -> store.ownership().record(token, "a", Bytes.EMPTY, soon()),
        () -> store.ownership().takeOver(token, "y", soon()),
        (recording, taking) -> {
          assertEquals(RecordResult.RECORDED, recording);
          assertInstanceOf(AcquireResult.Won.class, taking);
        });
  }

  /** Or a reader of what came after an action could miss the one before it. */
  @Test
  @Tag("COORD-4")
  void anOwnersActionsAreRecordedOneAfterTheOther() throws Exception {
    FencingToken token = owner();
    requireWait(
        "[COORD-4/order] an owner's actions have the order of their commits",
        recording("r", "a"),
        () -> store.ownership().record(token, "a", Bytes.EMPTY, soon()),
        () -> store.ownership().record(token, "b", Bytes.EMPTY, soon()),
        (first, second) ->
            assertEquals(
                List.of("a", "b"),
                store.ownership().actions(FencingToken.Kind.RESOURCE, "r", 0, 10, soon()).stream()
                    .map(action -> action.action())
                    .toList()));
  }

  @Test
  @Tag("COORD-5")
  void aClaimPassesByAJobThatAnotherClaimHas() throws Exception {
    for (String id : List.of("a", "b")) {
      store.jobs().add(id, "q", Bytes.EMPTY, Duration.ZERO, soon());
    }
    try (Connection other = inTheWay("SELECT 1 FROM jobs WHERE id = 'a' FOR UPDATE")) {
      Deadline brief = Deadline.after(Duration.ofSeconds(5));
      CompletableFuture<String> claim =
          CompletableFuture.supplyAsync(
              () ->
                  store
                      .jobs()
                      .claim("q", "w", Duration.ofHours(1), brief)
                      .map(c -> c.job().id())
                      .orElse("none"));
      String claimed =
          claim.handle((id, failure) -> failure == null ? id : "nothing: " + failure).get();
      assertEquals("b", claimed, "[COORD-5/skips] a claim waits for no other claim");
      other.rollback();
    }
  }
}
