package io.stillpoint.sqlite.coordination;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.NewPublication;
import io.stillpoint.api.coordination.PinnedRevision;
import io.stillpoint.api.coordination.Publication;
import io.stillpoint.api.coordination.Publications;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.sqlite.database.Connection;
import io.stillpoint.sqlite.database.Database;
import io.stillpoint.support.coordination.EpochSql;
import io.stillpoint.support.coordination.PublicationSql;
import io.stillpoint.support.coordination.RevisionSql;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Stores publications (COORD-2). Publishing is one writer operation, so the source rows need no
 * locks: no other write can run between the revision check and the insert.
 */
final class SqlitePublications implements Publications {

  private final Supplier<Database> database;

  SqlitePublications(Supplier<Database> database) {
    this.database = database;
  }

  @Override
  public PublishResult publish(NewPublication publication, Deadline deadline) {
    publication.requireWithinLimits();
    return database.get().write(c -> publish(c, publication), deadline);
  }

  private static PublishResult publish(Connection connection, NewPublication request)
      throws SQLException {
    Optional<PublishResult> existing = PublicationSql.findExisting(connection, request);
    if (existing.isPresent()) {
      return existing.get();
    }
    if (request.token().isPresent()
        && !FencingTokens.isCurrent(connection, request.token().get())) {
      return new PublishResult.Fenced();
    }
    for (PinnedRevision source : request.sources()) {
      long current = RevisionSql.revision(connection, source.collection(), source.key());
      if (current != source.revision()) {
        return new PublishResult.Stale(source, current);
      }
    }
    return insert(connection, request);
  }

  private static PublishResult insert(Connection connection, NewPublication request)
      throws SQLException {
    String id = UUID.randomUUID().toString();
    long epoch = EpochSql.current(connection).number();
    List<Bytes> parts = request.parts();
    connection.update(
        "INSERT INTO publications (id, name, digest, epoch, parts) VALUES (?, ?, ?, ?, ?)",
        id,
        request.name(),
        request.digest(),
        epoch,
        parts.size());
    for (PinnedRevision source : request.sources()) {
      connection.update(
          "INSERT INTO publication_sources VALUES (?, ?, ?, ?)",
          id,
          source.collection(),
          source.key(),
          source.revision());
    }
    for (int i = 0; i < parts.size(); i++) {
      connection.update("INSERT INTO publication_parts VALUES (?, ?, ?)", id, i, parts.get(i));
    }
    return new PublishResult.Created(
        new Publication(id, request.name(), request.digest(), epoch, parts.size()));
  }

  @Override
  public Optional<Publication> find(String name, Deadline deadline) {
    return database.get().read(c -> PublicationSql.find(c, name), deadline);
  }

  @Override
  public List<Bytes> parts(String id, Deadline deadline) {
    return database.get().read(c -> PublicationSql.parts(c, id), deadline);
  }

  @Override
  public List<PinnedRevision> sources(String id, Deadline deadline) {
    return database.get().read(c -> PublicationSql.sources(c, id), deadline);
  }

  @Override
  public boolean delete(String id, Deadline deadline) {
    return database
        .get()
        .write(
            connection -> {
              connection.update("DELETE FROM publication_parts WHERE publication = ?", id);
              connection.update("DELETE FROM publication_sources WHERE publication = ?", id);
              return connection.update("DELETE FROM publications WHERE id = ?", id) == 1;
            },
            deadline);
  }
}
