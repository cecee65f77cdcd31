package io.stillpoint.support.coordination;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.NewPublication;
import io.stillpoint.api.coordination.PinnedRevision;
import io.stillpoint.api.coordination.Publication;
import io.stillpoint.api.coordination.Publications;
import io.stillpoint.api.coordination.Publications.PublishResult;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** The portable statements of {@link Publications}. */
public final class PublicationSql {
  /** The columns that {@link #read} expects at the start of a row. */
  public static final String COLUMNS = "id, name, digest, epoch, parts";

  private PublicationSql() {}

  /** Implements {@link Publications#find}. */
  public static Optional<Publication> find(SqlSession session, String name) throws SQLException {
    return session.find(
        "SELECT " + COLUMNS + " FROM publications WHERE name = ?", PublicationSql::read, name);
  }

  /** Returns the result of publishing under a name that is taken, or empty if the name is free. */
  public static Optional<PublishResult> findExisting(SqlSession session, NewPublication requested)
      throws SQLException {
    return find(session, requested.name())
        .map(existing ->
            existing.digest().equals(requested.digest())
                ? new PublishResult.Existing(existing)
                : new PublishResult.Conflict(existing));
  }

  /** Implements {@link Publications#parts}. */
  public static List<Bytes> parts(SqlSession session, String id) throws SQLException {
    return session.list(
        "SELECT value FROM publication_parts WHERE publication = ? ORDER BY publication, number",
        row -> SqlSession.bytes(row, 1),
        id);
  }

  /** Implements {@link Publications#sources}. */
  public static List<PinnedRevision> sources(SqlSession session, String id) throws SQLException {
    return session.list(
        "SELECT collection, key, revision FROM publication_sources"
            + " WHERE publication = ? ORDER BY publication, collection, key",
        row -> new PinnedRevision(row.getString(1), row.getString(2), row.getLong(3)),
        id);
  }

  /** Reads a publication from the {@link #COLUMNS} of the current row. */
  public static Publication read(ResultSet row) throws SQLException {
    return new Publication(
        row.getString(1),
        row.getString(2),
        SqlSession.bytes(row, 3),
        row.getLong(4),
        row.getInt(5));
  }
}
