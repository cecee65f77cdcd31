package io.stillpoint.postgres.storage;

import static io.stillpoint.postgres.storage.TestTable.key;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.postgres.catalog.Relation;
import io.stillpoint.postgres.database.SessionLease;
import io.stillpoint.support.concurrent.Wait;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;

/** The calls have an hour, so only a refusal ends them while the lock is held. */
@Tag("HA-3")
@Tag("ci")
class LongLocksTest {
  private final TestTable fixture = new TestTable(SessionLease.DEFAULT.duration());
  private final TableId table = fixture.table.id();
  private final Deadline distant = Deadline.after(Duration.ofHours(1));

  @AfterEach
  void close() {
    fixture.close();
  }

  @Test
  void refusesMoreCallsOfLockedTableThanThePoolHolds() throws Exception {
    try (Connection admin = begin("LOCK TABLE " + Relation.items(table))) {
      List<CompletionStage<?>> reads = new ArrayList<>();
      List<CompletionStage<CommitOutcome>> writes = new ArrayList<>();
      for (int i = 0; i < 30; i++) {
        reads.add(read());
        reads.add(scan());
        writes.add(put("k" + i));
      }
      for (var read : reads) {
        assertReadRefused(read, holder(admin));
      }
      for (var write : writes) {
        assertRefused(write, holder(admin));
      }
    }
    awaitWritable("a");
    assertNull(fixture.read(fixture.table, key("k0")));
  }

  @Test
  void refusesOnlyTheLockedRow() throws Exception {
    try (Connection admin = fixture.blockKey(key("a"))) {
      assertRefused(put("a"), holder(admin));
      assertInstanceOf(CommitOutcome.Applied.class, await(put("b")));
      assertNull(fixture.read(fixture.table, key("a")));
    }
    awaitWritable("a");
  }

  @Test
  void refusesOnlyTheKeysOfSilentServer() throws Exception {
    long stripe = RowChange.of(fixture.put(key("a")), WriteId.fresh()).stripe();
    String locks =
        "SELECT pg_advisory_xact_lock_shared(%s), pg_advisory_xact_lock(%s)"
            .formatted(LockStripes.tableLock(table), stripe);
    try (Connection silent = begin(locks)) {
      assertRefused(put("a"), holder(silent));
      assertInstanceOf(CommitOutcome.Applied.class, await(put("b")));
    }
  }

  @Test
  @Tag("slow")
  void readsTableThatIsLockedAgainstWrites() throws Exception {
    try (Connection admin = begin("LOCK TABLE " + Relation.items(table) + " IN SHARE MODE")) {
      assertRefused(put("a"), holder(admin));
      assertNull(fixture.read(fixture.table, key("a")));
    }
  }

  @Test
  @Tag("slow")
  void refusesReadsWhilePrimaryKeyIsRebuilt() throws Exception {
    try (Connection admin = begin("REINDEX TABLE " + Relation.items(table))) {
      assertReadRefused(read(), holder(admin));
    }
  }

  private Connection begin(String sql) throws SQLException {
    Connection session = fixture.begin();
    try (Statement statement = session.createStatement()) {
      statement.execute(sql);
    }
    return session;
  }

  private static String holder(Connection session) throws SQLException {
    return "locked by the session with pid " + session.unwrap(PGConnection.class).getBackendPID();
  }

  private CompletionStage<CommitOutcome> put(String key) {
    Batch batch =
        new Batch(WriteId.fresh(), List.of(fixture.table.at()), List.of(fixture.put(key(key))));
    return fixture.storage().commit(batch, distant);
  }

  private CompletionStage<?> read() {
    List<ReadKey> keys = List.of(new ReadKey(table, Spaces.ITEMS, key("a")));
    return fixture.storage().read(List.of(fixture.table.at()), keys, true, distant);
  }

  private CompletionStage<?> scan() {
    var all = new KeyRange.OfSpace(null, null);
    var request =
        new RangeRequest(
            fixture.table.at(), Spaces.ITEMS, all, 10_000, 1 << 20, Fetch.VALUES, true);
    return fixture.storage().range(request, distant);
  }

  private void awaitWritable(String key) {
    assertTrue(
        Wait.until(
            Deadline.after(Duration.ofMinutes(1)),
            Duration.ofMillis(50),
            () -> fixture.commit(fixture.put(key(key))) instanceof CommitOutcome.Applied));
  }

  private static void assertRefused(CompletionStage<CommitOutcome> write, String holder)
      throws Exception {
    String reason = assertInstanceOf(CommitOutcome.Transient.class, await(write)).reason();
    assertTrue(reason.endsWith(holder), reason);
  }

  private static void assertReadRefused(CompletionStage<?> read, String holder) {
    Throwable failure = assertThrows(ExecutionException.class, () -> await(read)).getCause();
    String reason = assertInstanceOf(TransientException.class, failure).getMessage();
    assertTrue(reason.endsWith(holder), reason);
  }

  private static <T> T await(CompletionStage<T> call) throws Exception {
    return call.toCompletableFuture().get(1, TimeUnit.MINUTES);
  }
}
