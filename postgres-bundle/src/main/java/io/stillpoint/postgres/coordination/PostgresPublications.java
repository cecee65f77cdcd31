package io.stillpoint.postgres.coordination;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.NewPublication;
import io.stillpoint.api.coordination.PinnedRevision;
import io.stillpoint.api.coordination.Publication;
import io.stillpoint.api.coordination.Publications;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.postgres.database.Session;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Stores publications (COORD-2). One transaction locks the publisher's fencing token and the source
 * rows, validates them and inserts the publication. Names are unique: of two concurrent publishers,
 * the second waits and then reads the first one's row.
 */
final class PostgresPublications implements Publications {
  private static final String COLUMNS = "SELECT id, name, digest, epoch, parts FROM publications";

  private static final String INSERT =
      "INSERT INTO publications (id, name, digest, epoch, parts) VALUES (?, ?, ?, "
          + FencingTokens.EPOCH
          + ", ?) ON CONFLICT (name) DO NOTHING RETURNING id, name, digest, epoch, parts";

  private static final String DELETE =
      "WITH gone AS (DELETE FROM publications WHERE id = ? RETURNING id), sources AS (DELETE FROM"
          + " publication_sources s USING gone WHERE s.publication = gone.id), parts AS (DELETE"
          + " FROM publication_parts p USING gone WHERE p.publication = gone.id) SELECT id FROM"
          + " gone";

  private final Supplier<Database> database;

  PostgresPublications(Supplier<Database> database) {
    this.database = database;
  }

  @Override
  public PublishResult publish(NewPublication publication, Deadline deadline) {
    publication.requireWithinLimits();
    return database.get().write(session -> publish(session, publication), deadline);
  }

  private static PublishResult publish(Session session, NewPublication requested)
      throws SQLException {
    Optional<PublishResult> existing = findExisting(session, requested);
    if (existing.isPresent()) {
      return existing.get();
    }
    Optional<PublishResult> rejection = lockAndValidate(session, requested);
    if (rejection.isPresent()) {
      session.setRollbackOnly();
      // The lock holder may have been an earlier attempt at this same publication.
      return findExisting(session, requested).orElseGet(rejection::get);
    }
    Publication publication = insert(session, requested);
    if (publication == null) {
      session.setRollbackOnly();
      return findExisting(session, requested).orElseThrow();
    }
    insertSources(session, publication.id(), requested.sources());
    insertParts(session, publication.id(), requested.parts());
    return new PublishResult.Created(publication);
  }

  private static Optional<PublishResult> findExisting(Session session, NewPublication requested)
      throws SQLException {
    Optional<Publication> existing = select(session, requested.name());
    return existing.map(
        publication ->
            publication.digest().equals(requested.digest())
                ? new PublishResult.Existing(publication)
                : new PublishResult.Conflict(publication));
  }

  /** Locks the fencing token and then the sources. Returns a rejection if either is stale. */
  private static Optional<PublishResult> lockAndValidate(Session session, NewPublication requested)
      throws SQLException {
    if (requested.token().isPresent()
        && !FencingTokens.lockIfCurrent(session, requested.token().get())) {
      return Optional.of(new PublishResult.Fenced());
    }
    return SourceLocks.lockAndValidate(session, requested.sources())
        .map(stale -> (PublishResult) stale);
  }

  /** Inserts the publication's row. Returns null if the name is taken. */
  private static Publication insert(Session session, NewPublication requested) throws SQLException {
    try (PreparedStatement insert = session.prepare(INSERT)) {
      insert.setString(1, UUID.randomUUID().toString());
      insert.setString(2, requested.name());
      insert.setBytes(3, requested.digest().array());
      insert.setInt(4, requested.parts().size());
      try (ResultSet row = insert.executeQuery()) {
        return row.next() ? publication(row) : null;
      }
    }
  }

  private static void insertSources(
      Session session, String publication, List<PinnedRevision> sources) throws SQLException {
    if (sources.isEmpty()) {
      return;
    }
    try (PreparedStatement insert =
        session.prepare(
            "INSERT INTO publication_sources SELECT ?, s.collection, s.key, s.revision FROM"
                + " unnest(?::text[], ?::text[], ?::bigint[]) s (collection, key, revision)")) {
      insert.setString(1, publication);
      SourceLocks.bind(session, insert, 2, sources);
      insert.setArray(
          4, session.array("int8", sources.stream().map(PinnedRevision::revision).toArray()));
      insert.executeUpdate();
    }
  }

  private static void insertParts(Session session, String publication, List<Bytes> parts)
      throws SQLException {
    if (parts.isEmpty()) {
      return;
    }
    try (PreparedStatement insert =
        session.prepare(
            "INSERT INTO publication_parts SELECT ?, p.number - 1, p.value"
                + " FROM unnest(?::bytea[]) WITH ORDINALITY p (value, number)")) {
      insert.setString(1, publication);
      insert.setArray(
          2, session.array("bytea", parts.stream().map(Bytes::array).toArray(byte[][]::new)));
      insert.executeUpdate();
    }
  }

  @Override
  public Optional<Publication> find(String name, Deadline deadline) {
    return database.get().read(session -> select(session, name), deadline);
  }

  private static Optional<Publication> select(Session session, String name) throws SQLException {
    try (PreparedStatement select = session.prepare(COLUMNS + " WHERE name = ?")) {
      select.setString(1, name);
      try (ResultSet row = select.executeQuery()) {
        return row.next() ? Optional.of(publication(row)) : Optional.empty();
      }
    }
  }

  private static Publication publication(ResultSet row) throws SQLException {
    return new Publication(
        row.getString(1),
        row.getString(2),
        Bytes.wrap(row.getBytes(3)),
        row.getLong(4),
        row.getInt(5));
  }

  @Override
  public List<Bytes> parts(String id, Deadline deadline) {
    return database
        .get()
        .read(
            session -> {
              List<Bytes> parts = new ArrayList<>();
              try (PreparedStatement select =
                  session.prepare(
                      "SELECT value FROM publication_parts WHERE publication = ?"
                          + " ORDER BY publication, number")) {
                select.setString(1, id);
                try (ResultSet rows = select.executeQuery()) {
                  while (rows.next()) {
                    parts.add(Bytes.wrap(rows.getBytes(1)));
                  }
                }
              }
              return parts;
            },
            deadline);
  }

  @Override
  public List<PinnedRevision> sources(String id, Deadline deadline) {
    return database
        .get()
        .read(
            session -> {
              List<PinnedRevision> sources = new ArrayList<>();
              try (PreparedStatement select =
                  session.prepare(
                      "SELECT collection, key, revision FROM publication_sources"
                          + " WHERE publication = ? ORDER BY publication, collection, key")) {
                select.setString(1, id);
                try (ResultSet rows = select.executeQuery()) {
                  while (rows.next()) {
                    sources.add(
                        new PinnedRevision(rows.getString(1), rows.getString(2), rows.getLong(3)));
                  }
                }
              }
              return sources;
            },
            deadline);
  }

  @Override
  public boolean delete(String id, Deadline deadline) {
    return database
        .get()
        .writeOne(
            session -> {
              try (PreparedStatement delete = session.prepare(DELETE)) {
                delete.setString(1, id);
                try (ResultSet row = delete.executeQuery()) {
                  return row.next();
                }
              }
            },
            deadline);
  }
}
