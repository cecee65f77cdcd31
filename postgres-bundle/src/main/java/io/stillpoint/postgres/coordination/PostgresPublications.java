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
 * Publications (COORD-2): one transaction, which holds its owner and its sources as they are until
 * it commits, and whose name is a unique key. Who publishes a name at the same time as another
 * waits for it, and finds what it left.
 */
final class PostgresPublications implements Publications {
  private static final String COLUMNS = "SELECT id, name, digest, epoch, parts FROM publications";

  private static final String INSERT =
      "INSERT INTO publications (id, name, digest, epoch, parts) VALUES (?, ?, ?, "
          + Tokens.EPOCH
          + ", ?) ON CONFLICT (name) DO NOTHING RETURNING id, name, digest, epoch, parts";

  private static final String FORGET =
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
    return database.get().change(session -> publish(session, publication), deadline);
  }

  private static PublishResult publish(Session session, NewPublication wanted) throws SQLException {
    Optional<PublishResult> there = named(session, wanted);
    if (there.isPresent()) {
      return there.get();
    }
    Optional<PublishResult> refusal = refusal(session, wanted);
    if (refusal.isPresent()) {
      session.discard();
      // What was waited for may have been this same publication, in an earlier attempt.
      return named(session, wanted).orElseGet(refusal::get);
    }
    Publication publication = insert(session, wanted);
    if (publication == null) {
      session.discard();
      return named(session, wanted).orElseThrow();
    }
    insertSources(session, publication.id(), wanted.sources());
    insertParts(session, publication.id(), wanted.parts());
    return new PublishResult.Created(publication);
  }

  private static Optional<PublishResult> named(Session session, NewPublication wanted)
      throws SQLException {
    Optional<Publication> there = select(session, wanted.name());
    return there.map(
        publication ->
            publication.digest().equals(wanted.digest())
                ? new PublishResult.Existing(publication)
                : new PublishResult.Conflict(publication));
  }

  /** Looks at the owner, then the sources, and holds them. */
  private static Optional<PublishResult> refusal(Session session, NewPublication wanted)
      throws SQLException {
    if (wanted.token().isPresent() && !Tokens.holds(session, wanted.token().get())) {
      return Optional.of(new PublishResult.Fenced());
    }
    return HeldSources.hold(session, wanted.sources()).map(stale -> (PublishResult) stale);
  }

  /** Null if the name is taken. */
  private static Publication insert(Session session, NewPublication wanted) throws SQLException {
    try (PreparedStatement insert = session.prepare(INSERT)) {
      insert.setString(1, UUID.randomUUID().toString());
      insert.setString(2, wanted.name());
      insert.setBytes(3, wanted.digest().array());
      insert.setInt(4, wanted.parts().size());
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
      HeldSources.bind(session, insert, 2, sources);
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
        .changeOne(
            session -> {
              try (PreparedStatement delete = session.prepare(FORGET)) {
                delete.setString(1, id);
                try (ResultSet row = delete.executeQuery()) {
                  return row.next();
                }
              }
            },
            deadline);
  }
}
