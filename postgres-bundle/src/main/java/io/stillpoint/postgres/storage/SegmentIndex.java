package io.stillpoint.postgres.storage;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.postgres.catalog.Relation;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.postgres.database.PinnedConnection;
import io.stillpoint.postgres.database.Session;
import io.stillpoint.support.segment.SegmentIndexer;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Builds and queries the segment index of a relation. The index has {@code substr(p, 1)} in place
 * of the equal {@code p}, so that the planner cannot prefer the key index, whatever the statistics.
 */
record SegmentIndex(Relation relation) {
  private static final Duration BUILD_TIMEOUT = Duration.ofDays(1);

  /** Distinguishes the advisory locks of builds. The second key is the relation's OID. */
  private static final int LOCK_CLASS = 0x53454753;

  private String name() {
    return relation.name() + Relation.SEGMENT_INDEX_SUFFIX;
  }

  /** Creates the index unless it exists, its relation is gone or another server is creating it. */
  void build(Database database) {
    try (PinnedConnection connection = database.pin(Deadline.after(BUILD_TIMEOUT))) {
      try {
        build(connection.session());
      } finally {
        // Releases the lock, and keeps a late cancellation from hitting the connection's next user.
        connection.kill();
      }
    } catch (SQLException e) {
      throw database.translate(e);
    }
  }

  private void build(Session session) throws SQLException {
    session.leaseBetweenTransactions();
    String lock = "SELECT pg_try_advisory_lock(" + LOCK_CLASS + ", to_regclass(?)::oid::integer)";
    if (session.isTrue(lock, relation.name()) && !isComplete(session)) {
      // A concurrent build waits for older transactions, which can outlast the usual limit.
      session.execute("SET lock_timeout = 0");
      // An interrupted build leaves an invalid index.
      session.execute("DROP INDEX CONCURRENTLY IF EXISTS " + name());
      session.execute(
          "CREATE INDEX CONCURRENTLY "
              + name()
              + " ON "
              + relation.name()
              + " (substr(v, 6, 1), substr(p, 1), substr(v, 6, 4))");
    }
  }

  boolean isComplete(Session session) throws SQLException {
    return session.isTrue(
        "SELECT indisvalid FROM pg_index WHERE indexrelid = to_regclass(?)", name());
  }

  /** Returns a segment's buckets. The first segment also has the values that are cut too short. */
  static List<byte[]> buckets(KeyRange.Segment segment) {
    List<byte[]> buckets = new ArrayList<>();
    if (segment.firstHash() == 0) {
      buckets.add(new byte[0]);
    }
    for (int bucket : SegmentIndexer.buckets(segment)) {
      buckets.add(new byte[] {(byte) bucket});
    }
    return buckets;
  }

  /**
   * Returns a subquery whose buckets PostgreSQL merges on demand. Each bucket has the parameters of
   * the bounds, followed by its own byte.
   */
  String rows(KeyBounds bounds, int buckets) {
    String bucket =
        "(SELECT * FROM (SELECT substr(p, 1) AS p, t, w, v FROM "
            + relation.name()
            + ") stored"
            + bounds.where()
            + " AND substr(v, 6, 1) = ? ORDER BY p)";
    return "(" + String.join(" UNION ALL ", Collections.nCopies(buckets, bucket)) + ") merged";
  }
}
