package io.stillpoint.postgres.coordination;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.NewPublication;
import io.stillpoint.api.coordination.PinnedRevision;
import io.stillpoint.api.coordination.Publication;
import io.stillpoint.api.coordination.Publications;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.postgres.database.Session;
import io.stillpoint.support.coordination.PublicationSql;
import java.sql.SQLException;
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

  private static final String INSERT =
      "INSERT INTO publications (id, name, digest, epoch, parts) VALUES (?, ?, ?, "
          + FencingTokens.EPOCH
          + ", ?) ON CONFLICT (name) DO NOTHING RETURNING "
          + PublicationSql.COLUMNS;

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
    Optional<PublishResult> existing = PublicationSql.findExisting(session, requested);
    if (existing.isPresent()) {
      return existing.get();
    }
    Optional<PublishResult> rejection = lockAndValidate(session, requested);
    if (rejection.isPresent()) {
      session.setRollbackOnly();
      // The lock holder may have been an earlier attempt at this same publication.
      return PublicationSql.findExisting(session, requested).orElseGet(rejection::get);
    }
    Optional<Publication> inserted =
        session.find(
            INSERT,
            PublicationSql::read,
            UUID.randomUUID().toString(),
            requested.name(),
            requested.digest(),
            requested.parts().size());
    if (inserted.isEmpty()) {
      session.setRollbackOnly();
      return PublicationSql.findExisting(session, requested).orElseThrow();
    }
    Publication publication = inserted.get();
    insertSources(session, publication.id(), requested.sources());
    insertParts(session, publication.id(), requested.parts());
    return new PublishResult.Created(publication);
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

  private static void insertSources(
      Session session, String publication, List<PinnedRevision> sources) throws SQLException {
    if (sources.isEmpty()) {
      return;
    }
    session.update(
        "INSERT INTO publication_sources SELECT ?, s.collection, s.key, s.revision FROM"
            + " unnest(?::text[], ?::text[], ?::bigint[]) s (collection, key, revision)",
        publication,
        SourceLocks.collections(session, sources),
        SourceLocks.keys(session, sources),
        session.array("int8", sources.stream().map(PinnedRevision::revision).toArray()));
  }

  private static void insertParts(Session session, String publication, List<Bytes> parts)
      throws SQLException {
    if (parts.isEmpty()) {
      return;
    }
    session.update(
        "INSERT INTO publication_parts SELECT ?, p.number - 1, p.value"
            + " FROM unnest(?::bytea[]) WITH ORDINALITY p (value, number)",
        publication,
        session.array("bytea", parts.stream().map(Bytes::array).toArray(byte[][]::new)));
  }

  @Override
  public Optional<Publication> find(String name, Deadline deadline) {
    return database.get().read(session -> PublicationSql.find(session, name), deadline);
  }

  @Override
  public List<Bytes> parts(String id, Deadline deadline) {
    return database.get().read(session -> PublicationSql.parts(session, id), deadline);
  }

  @Override
  public List<PinnedRevision> sources(String id, Deadline deadline) {
    return database.get().read(session -> PublicationSql.sources(session, id), deadline);
  }

  @Override
  public boolean delete(String id, Deadline deadline) {
    return database.get().writeOne(session -> session.exists(DELETE, id), deadline);
  }
}
