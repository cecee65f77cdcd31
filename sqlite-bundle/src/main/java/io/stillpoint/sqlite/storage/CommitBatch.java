package io.stillpoint.sqlite.storage;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.sqlite.database.Connection;
import io.stillpoint.sqlite.database.Database;
import io.stillpoint.support.concurrent.ResultLimit;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Applies a batch on the writer thread. It checks all table revisions and expectations before the
 * first write, so a rejected batch changes nothing.
 */
final class CommitBatch implements Database.Operation<CommitOutcome> {
  private final Catalog catalog;
  private final ItemCache cache;
  private final Batch batch;
  private long bytesRead;

  CommitBatch(Catalog catalog, ItemCache cache, Batch batch) {
    this.catalog = catalog;
    this.cache = cache;
    this.batch = batch;
  }

  /** A single change is one statement, which SQLite rolls back without a savepoint. */
  @Override
  public boolean isSingleStatement() {
    return batch.changes().size() == 1;
  }

  @Override
  public long bytes() {
    return batch.bytes() + bytesRead;
  }

  @Override
  public CommitOutcome apply(Connection connection) throws SQLException {
    for (TableRevision planned : batch.tables()) {
      CommitOutcome.Stale stale = catalog.fence(planned);
      if (stale != null) {
        return stale;
      }
    }
    Map<Integer, Entry> old = new HashMap<>();
    Map<Integer, CommitOutcome.Current> failed = new HashMap<>();
    List<Change> changes = batch.changes();
    for (int i = 0; i < changes.size(); i++) {
      check(connection, i, changes.get(i), old, failed);
    }
    if (!failed.isEmpty()) {
      return new CommitOutcome.Mismatch(failed);
    }
    for (Change change : changes) {
      write(connection, change);
    }
    return old.isEmpty() ? CommitOutcome.Applied.WITHOUT_OLD : new CommitOutcome.Applied(old);
  }

  private void check(
      Connection connection,
      int index,
      Change change,
      Map<Integer, Entry> old,
      Map<Integer, CommitOutcome.Current> failed)
      throws SQLException {
    boolean conditional = !change.expectation().equals(Expectation.any());
    if (change.wantOld()) {
      Entry current = read(connection, change);
      if (!change.expectation().isMetBy(current)) {
        failed.put(index, new CommitOutcome.Current(current));
      } else if (current != null) {
        old.put(index, current);
      }
    } else if (conditional && !isMet(connection, change)) {
      failed.put(index, new CommitOutcome.Current(read(connection, change)));
    }
  }

  /** Checks an expectation by write ID only, to avoid reading a large value. */
  private boolean isMet(Connection connection, Change change) throws SQLException {
    Relation relation = relation(change);
    PreparedStatement select = connection.prepare(relation.selectWriteIdSql());
    select.setBytes(1, relation.key(change.key()));
    try (ResultSet rows = select.executeQuery()) {
      Entry current =
          rows.next() ? new Entry(change.key(), WriteId.of(rows.getBytes(1)), Bytes.EMPTY) : null;
      return change.expectation().isMetBy(current);
    }
  }

  private @Nullable Entry read(Connection connection, Change change) throws SQLException {
    Entry entry =
        PointReads.readEntry(
            connection, catalog.require(change.table()), change.space(), change.key());
    bytesRead += entry == null ? 0 : entry.value().length();
    if (bytesRead > ResultLimit.MAX_BYTES) {
      throw ResultLimit.exceeded();
    }
    return entry;
  }

  private void write(Connection connection, Change change) throws SQLException {
    Relation relation = relation(change);
    if (change.space() == Spaces.ITEMS && change.kind() != Change.Kind.CHECK) {
      cache.recordWrite(
          EntryRing.CacheKey.of(catalog.require(change.table()).number(), change.key()),
          change.kind() == Change.Kind.PUT
              ? new Entry(change.key(), batch.writeId(), requireNonNull(change.value()))
              : null);
    }
    switch (change.kind()) {
      case PUT ->
          Rows.put(
              connection, relation, change.key(), batch.writeId(), requireNonNull(change.value()));
      case DELETE -> connection.update(relation.deleteSql(), relation.key(change.key()));
      case CHECK -> {}
    }
  }

  private Relation relation(Change change) {
    return catalog.require(change.table()).relation(change.space());
  }
}
