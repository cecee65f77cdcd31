package io.stillpoint.postgres.storage;

import static io.stillpoint.postgres.storage.TestTable.defaultDeadline;
import static io.stillpoint.postgres.storage.TestTable.key;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.FencingToken;
import io.stillpoint.api.coordination.JobQueue.ClaimStatus;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.postgres.catalog.Relation;
import io.stillpoint.support.concurrent.Stages;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that lookups do not visit all the versions of a row that an old snapshot retains. */
@Tag("NET-2")
@Tag("ci")
class RetainedVersionsTest {
  /** Four versions fill a page, and each page gets one index entry. */
  private static final int INDEX_ENTRIES = 1_000;

  private static final Bytes VALUE = Bytes.wrap(new byte[1_700]);
  private static final Duration LEASE = Duration.ofHours(1);

  private final TestTable fixture = new TestTable();

  @AfterEach
  void close() {
    fixture.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void readSkipsOldVersions(int keyCount) throws SQLException {
    TableId table = fixture.table.id();
    fixture.commit(Change.put(table, Spaces.ITEMS, key("0"), Expectation.any(), VALUE));
    List<ReadKey> keys =
        IntStream.range(0, keyCount)
            .mapToObj(i -> new ReadKey(table, Spaces.ITEMS, key("" + i)))
            .toList();

    assertSkipsOldVersions(
        Relation.items(table),
        "v",
        () -> {
          var read =
              fixture.storage().read(List.of(fixture.table.at()), keys, true, defaultDeadline());
          assertEquals(VALUE, Stages.await(read).get(0).value());
        });
  }

  @Test
  void checkpointSkipsOldVersions() throws SQLException {
    FencingToken token = claimJob();
    assertSkipsOldVersions(
        "jobs", "progress", () -> assertEquals(ClaimStatus.HELD, checkpoint(token)));
  }

  @Test
  void checkpointFollowsConcurrentCancellation() throws SQLException {
    FencingToken token = claimJob();
    try (Connection other = fixture.begin();
        Statement sql = other.createStatement()) {
      sql.execute("UPDATE jobs SET cancelled = true");
      CompletableFuture<ClaimStatus> status =
          CompletableFuture.supplyAsync(() -> checkpoint(token));
      fixture.awaitWaiting("transactionid", 1, status, "the checkpoint waits for the row");
      other.commit();
      assertEquals(ClaimStatus.CANCELLED, status.join());
    }
  }

  private FencingToken claimJob() {
    fixture.jobs().add("job", "queue", VALUE, Duration.ZERO, defaultDeadline());
    return fixture.jobs().claim("queue", "owner", LEASE, defaultDeadline()).orElseThrow().token();
  }

  private ClaimStatus checkpoint(FencingToken token) {
    return fixture.jobs().checkpoint(token, Bytes.EMPTY, LEASE, defaultDeadline());
  }

  /** Rewrites a column of the relation's only row many times, without scanning an index. */
  private void assertSkipsOldVersions(String relation, String column, Runnable lookup)
      throws SQLException {
    try (Connection writer = fixture.begin();
        Statement sql = writer.createStatement();
        Connection snapshot = fixture.begin();
        Statement old = snapshot.createStatement()) {
      old.execute("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; SELECT 1");
      writer.setAutoCommit(true);
      sql.execute(
          """
          SET enable_seqscan = off;
          DO $$ DECLARE newest tid; BEGIN
            SELECT ctid INTO newest FROM %1$s;
            FOR i IN 1..%3$d LOOP
              UPDATE %1$s SET %2$s = %2$s WHERE ctid = newest RETURNING ctid INTO newest;
            END LOOP;
          END $$\
          """
              .formatted(relation, column, 4 * INDEX_ENTRIES));

      lookup.run();

      // A session publishes its statistics when it ends.
      sql.execute(
          "SELECT pg_terminate_backend(pid, 20000) FROM pg_stat_activity"
              + " WHERE datname = current_database() AND pid <> pg_backend_pid()");
      try (ResultSet read =
          sql.executeQuery(
              "SELECT sum(idx_tup_read) FROM pg_stat_user_indexes WHERE relname = '"
                  + relation
                  + "'")) {
        read.next();
        long entries = read.getLong(1);
        assertTrue(
            entries > 0 && entries < INDEX_ENTRIES / 2, entries + " index entries were read");
      }
    }
  }
}
