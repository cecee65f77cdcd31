package io.stillpoint.sqlite.coordination;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.NewPublication;
import io.stillpoint.api.coordination.PinnedRevision;
import io.stillpoint.api.coordination.Publication;
import io.stillpoint.api.coordination.Publications;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.sqlite.database.Connection;
import io.stillpoint.sqlite.database.Database;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Stores publications (COORD-2). Publishing is one writer operation, so the source rows need no
 * locks: no other write can run between the revision check and the insert.
 */
final class SqlitePublications implements Publications {
  private static final String COLUMNS = "SELECT id, name, digest, epoch, parts FROM publications";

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
    Publication existing = select(connection, request.name());
    if (existing != null) {
      return existing.digest().equals(request.digest())
          ? new PublishResult.Existing(existing)
          : new PublishResult.Conflict(existing);
    }
    if (request.token().isPresent()
        && !FencingTokens.isCurrent(connection, request.token().get())) {
      return new PublishResult.Fenced();
    }
    for (PinnedRevision source : request.sources()) {
      long current = SqliteKeyValueStore.revision(connection, source.collection(), source.key());
      if (current != source.revision()) {
        return new PublishResult.Stale(source, current);
      }
    }
    Publication publication =
        new Publication(
            UUID.randomUUID().toString(),
            request.name(),
            request.digest(),
            SqliteEpoch.current(connection).number(),
            request.parts().size());
    insert(connection, publication);
    insertSources(connection, publication.id(), request.sources());
    insertParts(connection, publication.id(), request.parts());
    return new PublishResult.Created(publication);
  }

  private static void insert(Connection connection, Publication publication) throws SQLException {
    PreparedStatement insert =
        connection.prepare(
            "INSERT INTO publications (id, name, digest, epoch, parts) VALUES (?, ?, ?, ?, ?)");
    insert.setString(1, publication.id());
    insert.setString(2, publication.name());
    insert.setBytes(3, publication.digest().array());
    insert.setLong(4, publication.epoch());
    insert.setInt(5, publication.parts());
    insert.executeUpdate();
  }

  private static void insertSources(
      Connection connection, String publication, List<PinnedRevision> sources) throws SQLException {
    PreparedStatement insert =
        connection.prepare("INSERT INTO publication_sources VALUES (?, ?, ?, ?)");
    for (PinnedRevision source : sources) {
      insert.setString(1, publication);
      insert.setString(2, source.collection());
      insert.setString(3, source.key());
      insert.setLong(4, source.revision());
      insert.executeUpdate();
    }
  }

  private static void insertParts(Connection connection, String publication, List<Bytes> parts)
      throws SQLException {
    PreparedStatement insert = connection.prepare("INSERT INTO publication_parts VALUES (?, ?, ?)");
    for (int i = 0; i < parts.size(); i++) {
      insert.setString(1, publication);
      insert.setInt(2, i);
      insert.setBytes(3, parts.get(i).array());
      insert.executeUpdate();
    }
  }

  @Override
  public Optional<Publication> find(String name, Deadline deadline) {
    return database.get().read(c -> Optional.ofNullable(select(c, name)), deadline);
  }

  private static Publication select(Connection connection, String name) throws SQLException {
    PreparedStatement select = connection.prepare(COLUMNS + " WHERE name = ?");
    select.setString(1, name);
    try (ResultSet row = select.executeQuery()) {
      return row.next()
          ? new Publication(
              row.getString(1),
              row.getString(2),
              SqliteKeyValueStore.value(row, 3),
              row.getLong(4),
              row.getInt(5))
          : null;
    }
  }

  @Override
  public List<Bytes> parts(String id, Deadline deadline) {
    return database
        .get()
        .read(
            connection -> {
              PreparedStatement select =
                  connection.prepare(
                      "SELECT value FROM publication_parts WHERE publication = ? ORDER BY number");
              select.setString(1, id);
              List<Bytes> parts = new ArrayList<>();
              try (ResultSet rows = select.executeQuery()) {
                while (rows.next()) {
                  parts.add(SqliteKeyValueStore.value(rows, 1));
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
            connection -> {
              PreparedStatement select =
                  connection.prepare(
                      "SELECT collection, key, revision FROM publication_sources"
                          + " WHERE publication = ? ORDER BY collection, key");
              select.setString(1, id);
              List<PinnedRevision> sources = new ArrayList<>();
              try (ResultSet rows = select.executeQuery()) {
                while (rows.next()) {
                  sources.add(
                      new PinnedRevision(rows.getString(1), rows.getString(2), rows.getLong(3)));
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
        .write(
            connection -> {
              delete(connection, "DELETE FROM publication_parts WHERE publication = ?", id);
              delete(connection, "DELETE FROM publication_sources WHERE publication = ?", id);
              return delete(connection, "DELETE FROM publications WHERE id = ?", id) == 1;
            },
            deadline);
  }

  private static int delete(Connection connection, String sql, String id) throws SQLException {
    PreparedStatement delete = connection.prepare(sql);
    delete.setString(1, id);
    return delete.executeUpdate();
  }
}
