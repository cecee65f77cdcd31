package io.stillpoint.postgres.snapshot;

import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.snapshot.SnapshotMarker;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.postgres.catalog.Databases;
import io.stillpoint.postgres.catalog.DefinitionLock;
import io.stillpoint.postgres.catalog.PinnedTable;
import io.stillpoint.postgres.catalog.SessionNames;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.postgres.database.PinnedConnection;
import io.stillpoint.postgres.database.Session;
import io.stillpoint.postgres.database.SqlErrors;
import io.stillpoint.postgres.storage.SpaceQuery;
import io.stillpoint.support.concurrent.Permits;
import io.stillpoint.support.concurrent.Retry;
import io.stillpoint.support.drop.WakeReason;
import java.sql.SQLException;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens table snapshots (PG-1, PG-2, PG-3).
 *
 * <p>Each snapshot is one REPEATABLE READ transaction. Its first query fixes the point in time by
 * reading the table's catalog row or, in the separate layout, its fence row. It then locks the
 * table's relations in ACCESS SHARE mode, which blocks drops but not writes or definition changes.
 */
public final class PostgresSnapshots implements SnapshotEngine {
  private static final String MARKER_KIND = "pg_current_snapshot";
  private static final Logger LOG = LoggerFactory.getLogger(PostgresSnapshots.class);

  private final String instance;
  private final Supplier<Databases> current;
  private final Permits permits;
  private final Consumer<WakeReason> onEnd;
  private final StepListener listener;

  /**
   * Creates the snapshot engine.
   *
   * @param current supplies the open databases, or throws {@code TransientException} if the
   *     instance is not connected
   * @param onEnd called when a snapshot ends, so that deferred drops can be retried
   */
  public PostgresSnapshots(
      String instance,
      Supplier<Databases> current,
      Permits permits,
      Consumer<WakeReason> onEnd,
      StepListener listener) {
    this.instance = instance;
    this.current = current;
    this.permits = permits;
    this.onEnd = onEnd;
    this.listener = listener;
  }

  @Override
  public TableSnapshot openTableSnapshot(String accountId, String tableName, Deadline deadline) {
    Databases databases = current.get();
    // A failed attempt releases everything, so it can be retried on another connection.
    Retry retry =
        Retry.when((failure, attempts) ->
            databases.data().allowsRetry(failure, attempts)
                && databases.catalog().allowsRetry(failure, attempts));
    try {
      return retry.call(deadline, () -> open(databases, accountId, tableName, deadline));
    } catch (SQLException e) {
      if (SqlErrors.isUndefinedRelation(e)) {
        throw tableNotFound(accountId, tableName);
      }
      throw databases.data().translate(e);
    }
  }

  private TableSnapshot open(Databases databases, String account, String name, Deadline deadline)
      throws SQLException {
    Runnable releasePermit = permits.take(Permits.Kind.SNAPSHOT);
    Database database = databases.data();
    DefinitionLock definitionLock = null;
    PinnedConnection connection = null;
    try {
      // Always borrow the catalog connection first, to avoid a deadlock between the pools.
      definitionLock = DefinitionLock.prepare(databases, account, name, deadline);
      connection = database.pin(deadline);
    } finally {
      if (connection == null) {
        if (definitionLock != null) {
          definitionLock.close();
        }
        releasePermit.run();
      }
    }
    SnapshotTransaction transaction =
        new SnapshotTransaction(connection, releasePermit, onEnd, listener.pageTimeout());
    boolean opened = false;
    try {
      TableSnapshot snapshot =
          open(database, transaction, connection.session(), account, name, definitionLock);
      connection.clearDeadline();
      opened = true;
      return snapshot;
    } finally {
      definitionLock.close();
      if (!opened) {
        transaction.end(WakeReason.SNAPSHOT_NOT_OPENED, "the snapshot failed to open");
      }
    }
  }

  private TableNotFoundException tableNotFound(String account, String name) {
    return new TableNotFoundException(
        "Instance '" + instance + "' has no table " + name + " of account " + account + ".");
  }

  private TableSnapshot open(
      Database database,
      SnapshotTransaction transaction,
      Session session,
      String account,
      String name,
      DefinitionLock definitionLock)
      throws SQLException {
    session.beginSnapshot();
    PinnedTable pinned = definitionLock.pin(session, listener::afterDefinitionRead);
    if (pinned == null) {
      throw tableNotFound(account, name);
    }
    StoredTable table = pinned.table();
    if (table.state() != TableState.LIVE) {
      throw new TableInUseException("Table " + name + " is DELETING.");
    }
    listener.beforeRelationLocks();
    Set<Integer> spaces = new TreeSet<>(table.spaces());
    spaces.retainAll(pinned.lock(session));
    boolean keyOrdered = new SpaceQuery(table.id(), Spaces.ITEMS, true).isKeyOrdered(session);
    if (!keyOrdered) {
      LOG.warn(
          "Instance {}: the items relation of table {} has no usable unique key index, so"
              + " its snapshot is complete but unordered. To fix this, copy the items to a new "
              + "table.",
          instance,
          name);
    }
    definitionLock.close();
    listener.beforeItems();
    return new PostgresSnapshot(
        transaction,
        database,
        listener,
        table.withSpaces(spaces),
        keyOrdered,
        new SnapshotMarker(MARKER_KIND, pinned.marker()),
        SessionNames.of(session));
  }
}
