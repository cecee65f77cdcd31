package io.stillpoint.postgres.coordination;

import io.stillpoint.api.coordination.PinnedRevision;
import io.stillpoint.api.coordination.Publications.PublishResult;
import io.stillpoint.postgres.database.Session;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Holds the sources of a publication as they are until its transaction ends. A row is locked. A row
 * that must not be there cannot be, so its key is: it is inserted and deleted again, which nobody
 * sees, and whoever creates a row of the key waits for the transaction's end.
 */
final class HeldSources {
  private static final String KEYS = " FROM unnest(?::text[], ?::text[]) s (collection, key)";

  private static final String TAKE_ABSENT =
      "INSERT INTO revisions (collection, key, revision, value)"
          + " SELECT s.collection, s.key, 0, ''"
          + KEYS
          + " ORDER BY 1, 2 ON CONFLICT (collection, key) DO NOTHING";

  /** Ours alone: of others' only rows that were committed are seen. */
  private static final String LEAVE_ABSENT =
      "DELETE FROM revisions r USING unnest(?::text[], ?::text[]) s (collection, key)"
          + " WHERE r.collection = s.collection AND r.key = s.key AND r.revision = 0";

  private static final String HOLD =
      "SELECT r.collection, r.key, r.revision"
          + KEYS
          + " JOIN revisions r ON r.collection = s.collection AND r.key = s.key"
          + " ORDER BY r.collection, r.key FOR SHARE OF r";

  private HeldSources() {}

  /** Holds all of them, or says which one has moved on, the first in the given order. */
  static Optional<PublishResult.Stale> hold(Session session, List<PinnedRevision> sources)
      throws SQLException {
    List<PinnedRevision> absent = sources.stream().filter(s -> s.revision() == 0).toList();
    run(session, TAKE_ABSENT, absent);
    Map<PinnedRevision, Long> current = current(session, sources);
    run(session, LEAVE_ABSENT, absent);
    for (PinnedRevision source : sources) {
      long revision = current.getOrDefault(key(source.collection(), source.key()), 0L);
      if (revision != source.revision()) {
        return Optional.of(new PublishResult.Stale(source, revision));
      }
    }
    return Optional.empty();
  }

  private static Map<PinnedRevision, Long> current(Session session, List<PinnedRevision> sources)
      throws SQLException {
    Map<PinnedRevision, Long> current = new HashMap<>();
    if (sources.isEmpty()) {
      return current;
    }
    try (PreparedStatement select = session.prepare(HOLD)) {
      bind(session, select, 1, sources);
      try (ResultSet rows = select.executeQuery()) {
        while (rows.next()) {
          current.put(key(rows.getString(1), rows.getString(2)), rows.getLong(3));
        }
      }
    }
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
    try (PreparedStatement statement = session.prepare(sql)) {
      bind(session, statement, 1, sources);
      statement.executeUpdate();
    }
  }

  /** Sets two arguments: the sources' collections and their keys. */
  static void bind(
      Session session, PreparedStatement statement, int first, List<PinnedRevision> sources)
      throws SQLException {
    statement.setArray(
        first, session.array("text", sources.stream().map(PinnedRevision::collection).toArray()));
    statement.setArray(
        first + 1, session.array("text", sources.stream().map(PinnedRevision::key).toArray()));
  }
}
