package io.stillpoint.postgres.coordination;

import io.stillpoint.api.coordination.PinnedRevision;
import io.stillpoint.api.coordination.Publications.PublishResult;
import io.stillpoint.postgres.database.Session;
import java.sql.Array;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Prevents changes to a publication's source rows until its transaction ends.
 *
 * <p>An existing row is locked. An absent row cannot be, so the transaction inserts a placeholder
 * and deletes it again. Other transactions never see the placeholder, but the unique index makes
 * their inserts of that key wait.
 */
final class SourceLocks {
  private static final String KEYS = " FROM unnest(?::text[], ?::text[]) s (collection, key)";

  private static final String INSERT_PLACEHOLDERS =
      "INSERT INTO revisions (collection, key, revision, value)"
          + " SELECT s.collection, s.key, 0, ''"
          + KEYS
          + " ORDER BY 1, 2 ON CONFLICT (collection, key) DO NOTHING";

  /** Deletes only this transaction's placeholders, because no placeholder is ever committed. */
  private static final String DELETE_PLACEHOLDERS =
      "DELETE FROM revisions r USING unnest(?::text[], ?::text[]) s (collection, key)"
          + " WHERE r.collection = s.collection AND r.key = s.key AND r.revision = 0";

  private static final String LOCK_ROWS =
      "SELECT r.collection, r.key, r.revision"
          + KEYS
          + " JOIN revisions r ON r.collection = s.collection AND r.key = s.key"
          + " ORDER BY r.collection, r.key FOR SHARE OF r";

  private SourceLocks() {}

  /** Locks all sources and returns the first whose revision has changed, if any. */
  static Optional<PublishResult.Stale> lockAndValidate(
      Session session, List<PinnedRevision> sources) throws SQLException {
    List<PinnedRevision> absent = sources.stream().filter(s -> s.revision() == 0).toList();
    run(session, INSERT_PLACEHOLDERS, absent);
    Map<PinnedRevision, Long> current = lockAndRead(session, sources);
    run(session, DELETE_PLACEHOLDERS, absent);
    for (PinnedRevision source : sources) {
      long revision = current.getOrDefault(key(source.collection(), source.key()), 0L);
      if (revision != source.revision()) {
        return Optional.of(new PublishResult.Stale(source, revision));
      }
    }
    return Optional.empty();
  }

  private static Map<PinnedRevision, Long> lockAndRead(
      Session session, List<PinnedRevision> sources) throws SQLException {
    Map<PinnedRevision, Long> current = new HashMap<>();
    if (sources.isEmpty()) {
      return current;
    }
    session
        .list(
            LOCK_ROWS,
            row -> Map.entry(key(row.getString(1), row.getString(2)), row.getLong(3)),
            collections(session, sources),
            keys(session, sources))
        .forEach(row -> current.put(row.getKey(), row.getValue()));
    return current;
  }

  private static PinnedRevision key(String collection, String key) {
    return new PinnedRevision(collection, key, 0);
  }

  private static void run(Session session, String sql, List<PinnedRevision> sources)
      throws SQLException {
    if (sources.isEmpty()) {
      return;
    }
    session.update(sql, collections(session, sources), keys(session, sources));
  }

  static Array collections(Session session, List<PinnedRevision> sources) throws SQLException {
    return session.array("text", sources.stream().map(PinnedRevision::collection).toArray());
  }

  static Array keys(Session session, List<PinnedRevision> sources) throws SQLException {
    return session.array("text", sources.stream().map(PinnedRevision::key).toArray());
  }
}
