package io.stillpoint.postgres.storage;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.KeyLock;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.postgres.catalog.Fence;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.postgres.database.PinnedConnection;
import io.stillpoint.postgres.database.Session;
import io.stillpoint.postgres.database.SqlErrors;
import io.stillpoint.postgres.database.UndefinedRelationException;
import io.stillpoint.support.concurrent.Retry;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds exclusive {@link LockStripes} on a set of keys in an open transaction, in which the caller
 * can then commit a batch. Not thread-safe.
 */
final class PostgresKeyLock implements KeyLock {
  private final Database database;
  private final Deadline deadline;
  private final List<Entry> entries;

  /** Null once the locks have been released. */
  private @Nullable PinnedConnection connection;

  private PostgresKeyLock(
      Database database, Deadline deadline, PinnedConnection connection, List<Entry> entries) {
    this.database = database;
    this.deadline = deadline;
    this.connection = connection;
    this.entries = entries;
  }

  static PostgresKeyLock lock(
      Database database, List<TableRevision> tables, List<ReadKey> keys, Deadline deadline) {
    return Retry.on(
            TransientException.class,
            e -> e.getCause() instanceof SQLException cause && SqlErrors.isLockTimeout(cause))
        .call(deadline, () -> lockOnce(database, tables, keys, deadline));
  }

  private static PostgresKeyLock lockOnce(
      Database database, List<TableRevision> tables, List<ReadKey> keys, Deadline deadline) {
    PinnedConnection connection = database.pin(deadline);
    PostgresKeyLock locked = null;
    try {
      List<Entry> entries = lockAndRead(connection.session(), tables, keys);
      locked = new PostgresKeyLock(database, deadline, connection, entries);
      return locked;
    } catch (SQLException e) {
      RuntimeException failure = database.translate(e);
      if (failure instanceof UndefinedRelationException) {
        // The table or one of its indexes has been deleted.
        TableRevision first = tables.get(0);
        throw Fence.none(first.table()).stale(first);
      }
      throw failure;
    } finally {
      if (locked == null) {
        connection.close();
      }
    }
  }

  private static List<Entry> lockAndRead(
      Session session, List<TableRevision> tables, List<ReadKey> keys) throws SQLException {
    session.begin();
    LockStripes stripes = new LockStripes();
    for (ReadKey key : keys) {
      stripes.add(LockStripes.keyLock(key.table(), key.key()), true);
    }
    EntryQuery query = EntryQuery.of(tables, keys);
    stripes.lockAndRead(session, LockStripes.Mode.waitingFor(keys.size()), query);
    return query.requireFences().entries();
  }

  @Override
  public List<Entry> entries() {
    return entries;
  }

  @Override
  public CommitOutcome commit(Batch batch) {
    PinnedConnection owned = connection;
    if (owned == null) {
      throw new IllegalStateException("the key lock has already been released");
    }
    connection = null;
    return new GroupWriter(database).write(new PendingBatch(batch, deadline), owned);
  }

  @Override
  public void close() {
    if (connection != null) {
      connection.close();
      connection = null;
    }
  }
}
