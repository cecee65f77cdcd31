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
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.postgres.LockWaits;
import io.stillpoint.postgres.RunningInstance;
import io.stillpoint.postgres.TestAddresses;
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
 * Tests that the rows a change depends on stay locked until it commits. Each test pauses the change
 * by blocking its last statement from another session.
 */
@Tag("ci")
class RowLockingTest {
  private final String database = TestServer.createDatabase();
  private RunningInstance running;
  private CoordinationStore store;

  @BeforeEach
  void start() {
    running = RunningInstance.serving(TestAddresses.of(database));
    store = running.instance.coordination();
  }

  @AfterEach
  void close() {
    running.close();
    TestServer.dropDatabase(database);
  }

  private static Deadline defaultDeadline() {
    return Deadline.after(Duration.ofSeconds(20));
  }

  /** Runs a statement in a new session and leaves its transaction open. */
  private Connection openTransaction(String sql) throws SQLException {
    Connection other = TestServer.connect(database);
    other.setSchema("stillpoint");
    other.setAutoCommit(false);
    try (Statement statement = other.createStatement()) {
      statement.execute(sql);
    }
    return other;
  }

  private Connection publishing(String name) throws SQLException {
    return openTransaction(
        "INSERT INTO publications (id, name, digest, epoch, parts) VALUES ('x', '"
            + name
            + "', '', 1, 0)");
  }

  private Connection recording(String subject, String action) throws SQLException {
    return openTransaction(
        "INSERT INTO owned_actions (kind, subject, action, owner, epoch, generation, token, value)"
            + " VALUES ('RESOURCE', '"
            + subject
            + "', '"
            + action
            + "', 'x', 1, 1, 'x', '')");
  }

  /**
   * Pauses a change behind another session, and asserts that a competing operation waits for that
   * change.
   */
  private <T, U> void assertBlocks(
      String message,
      Connection other,
      Supplier<T> change,
      Supplier<U> competitor,
      ResultCheck<T, U> results)
      throws Exception {
    try (other) {
      CompletableFuture<T> held = CompletableFuture.supplyAsync(change);
      LockWaits.await(database, "transactionid", 1, held, "the change waits for the other session");
      CompletableFuture<U> waiting = CompletableFuture.supplyAsync(competitor);
      LockWaits.await(database, "transactionid", 2, waiting, message);
      assertFalse(waiting.isDone(), message);
      other.rollback();
      results.check(held.get(20, TimeUnit.SECONDS), waiting.get(20, TimeUnit.SECONDS));
    }
  }

  private interface ResultCheck<T, U> {
    void check(T change, U competitor);
  }

  private PublishResult publish(String name, PinnedRevision source, FencingToken token) {
    return store
        .publications()
        .publish(
            new NewPublication(
                name,
                Bytes.utf8("d"),
                source == null ? List.of() : List.of(source),
                List.of(Bytes.utf8("part")),
                Optional.ofNullable(token)),
            defaultDeadline());
  }

  private FencingToken owner() {
    return assertInstanceOf(
            AcquireResult.Won.class, store.ownership().acquire("r", "x", defaultDeadline()))
        .token();
  }

  @Test
  @Tag("COORD-2")
  void sourceUpdateWaitsForPublication() throws Exception {
    VersionedRow row = store.keyValues().create("source", "a", Bytes.EMPTY, defaultDeadline());
    assertBlocks(
        "[COORD-2/held] a source does not change before the publication's commit",
        publishing("p"),
        () -> publish("p", new PinnedRevision("source", "a", row.revision()), null),
        () ->
            store.keyValues().update("source", "a", row.revision(), Bytes.EMPTY, defaultDeadline()),
        (published, updated) -> assertInstanceOf(PublishResult.Created.class, published));
  }

  @Test
  @Tag("COORD-2")
  void sourceCreationWaitsForPublication() throws Exception {
    assertBlocks(
        "[COORD-2/absence-held] an absent source does not appear before the publication's commit",
        publishing("p"),
        () -> publish("p", new PinnedRevision("source", "a", 0), null),
        () -> store.keyValues().create("source", "a", Bytes.EMPTY, defaultDeadline()),
        (published, created) -> {
          assertInstanceOf(PublishResult.Created.class, published);
          assertEquals(
              List.of(created),
              store.keyValues().list("source", "", 10, defaultDeadline()),
              "no placeholder row remains");
        });
  }

  @Test
  @Tag("COORD-4")
  void takeoverWaitsForPublication() throws Exception {
    FencingToken token = owner();
    assertBlocks(
        "[COORD-4/publication-held] a takeover waits for the owner's publication",
        publishing("p"),
        () -> publish("p", null, token),
        () -> store.ownership().takeOver(token, "y", defaultDeadline()),
        (published, taking) -> {
          assertInstanceOf(PublishResult.Created.class, published);
          assertInstanceOf(AcquireResult.Won.class, taking);
        });
  }

  @Test
  @Tag("COORD-4")
  void takeoverWaitsForAction() throws Exception {
    FencingToken token = owner();
    assertBlocks(
        "[COORD-4/action-held] a takeover waits for an action that is being recorded",
        recording("r", "a"),
        () -> store.ownership().record(token, "a", Bytes.EMPTY, defaultDeadline()),
        () -> store.ownership().takeOver(token, "y", defaultDeadline()),
        (recording, taking) -> {
          assertEquals(RecordResult.RECORDED, recording);
          assertInstanceOf(AcquireResult.Won.class, taking);
        });
  }

  /**
   * Otherwise a reader that resumes after one action could miss an earlier one that commits late.
   */
  @Test
  @Tag("COORD-4")
  void serializesActionsOfOneOwner() throws Exception {
    FencingToken token = owner();
    assertBlocks(
        "[COORD-4/order] an owner's actions are numbered in commit order",
        recording("r", "a"),
        () -> store.ownership().record(token, "a", Bytes.EMPTY, defaultDeadline()),
        () -> store.ownership().record(token, "b", Bytes.EMPTY, defaultDeadline()),
        (first, second) ->
            assertEquals(
                List.of("a", "b"),
                store
                    .ownership()
                    .actions(FencingToken.Kind.RESOURCE, "r", 0, 10, defaultDeadline())
                    .stream()
                    .map(action -> action.action())
                    .toList()));
  }

  @Test
  @Tag("COORD-5")
  void claimSkipsLockedJob() throws Exception {
    for (String id : List.of("a", "b")) {
      store.jobs().add(id, "q", Bytes.EMPTY, Duration.ZERO, defaultDeadline());
    }
    try (Connection other = openTransaction("SELECT 1 FROM jobs WHERE id = 'a' FOR UPDATE")) {
      Deadline deadline = Deadline.after(Duration.ofSeconds(5));
      CompletableFuture<String> claim =
          CompletableFuture.supplyAsync(() ->
              store
                  .jobs()
                  .claim("q", "w", Duration.ofHours(1), deadline)
                  .map(c -> c.job().id())
                  .orElse("none"));
      String claimed =
          claim.handle((id, failure) -> failure == null ? id : "nothing: " + failure).get();
      assertEquals("b", claimed, "[COORD-5/skips] a claim does not wait for another claim");
      other.rollback();
    }
  }
}
