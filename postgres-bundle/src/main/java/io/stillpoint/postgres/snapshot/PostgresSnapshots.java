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
import io.stillpoint.postgres.database.Database;
import io.stillpoint.postgres.database.Failures;
import io.stillpoint.postgres.database.Held;
import io.stillpoint.postgres.database.Permits;
import io.stillpoint.postgres.database.Session;
import io.stillpoint.postgres.storage.Barrier;
import io.stillpoint.postgres.storage.Databases;
import io.stillpoint.postgres.storage.PinnedTable;
import io.stillpoint.postgres.storage.SpaceRows;
import io.stillpoint.postgres.storage.Wake;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens snapshots. One REPEATABLE READ transaction reads the table's row first, or its fence where
 * the catalog is another database's, which fixes the instant, then locks the table's relations
 * against drops (ACCESS SHARE, which no writer and no change of a definition waits for), and
 * streams from there (PG-1, PG-2, PG-3).
 */
public final class PostgresSnapshots implements SnapshotEngine {
  private static final String MARKER_KIND = "pg_current_snapshot";
  private static final Duration OPENING = Duration.ofSeconds(30);
  private static final Logger LOG = LoggerFactory.getLogger(PostgresSnapshots.class);

  private final String instance;
  private final Supplier<Databases> current;
  private final Permits permits;
  private final Consumer<Wake> onEnd;
  private final Steps steps;

  /**
   * @param current the open databases; throws TransientException while there is none
   * @param onEnd told when a snapshot has ended: what was held may be dropped now
   */
  public PostgresSnapshots(
      String instance,
      Supplier<Databases> current,
      Permits permits,
      Consumer<Wake> onEnd,
      Steps steps) {
    this.instance = instance;
    this.current = current;
    this.permits = permits;
    this.onEnd = onEnd;
    this.steps = steps;
  }

  @Override
  public TableSnapshot openTableSnapshot(String accountId, String tableName) {
    Databases databases = current.get();
    Deadline deadline = Deadline.after(OPENING);
    for (int attempt = 1; ; attempt++) {
      try {
        return open(databases, accountId, tableName, deadline);
      } catch (SQLException e) {
        if (Failures.isUndefinedRelation(e)) {
          throw missing(accountId, tableName);
        }
        // Nothing of an attempt is left, so it can begin anew on another connection.
        boolean again = databases.data().isAgain(e, attempt, deadline);
        if (!databases.areOne()) {
          again = databases.catalog().isAgain(e, attempt, deadline) && again;
        }
        if (!again) {
          throw databases.data().failure(e);
        }
      }
    }
  }

  private TableSnapshot open(Databases databases, String account, String name, Deadline deadline)
      throws SQLException {
    Runnable permit = permits.take();
    Database database = databases.data();
    Barrier barrier = null;
    Held held = null;
    try {
      // The catalog's connection first, as everybody takes them.
      barrier = Barrier.before(databases, account, name, deadline);
      held = database.hold(deadline);
    } finally {
      if (held == null) {
        if (barrier != null) {
          barrier.close();
        }
        permit.run();
      }
    }
    OpenSnapshot open = new OpenSnapshot(held, permit, onEnd, steps.pagePatience());
    boolean opened = false;
    try {
      TableSnapshot snapshot = open(database, open, held.session(), account, name, barrier);
      held.untime();
      opened = true;
      return snapshot;
    } finally {
      barrier.close();
      if (!opened) {
        open.end(Wake.SNAPSHOT_NOT_OPENED, "it was not opened");
      }
    }
  }

  private TableNotFoundException missing(String account, String name) {
    return new TableNotFoundException(
        "Instance '" + instance + "' has no table " + name + " of account " + account + ".");
  }

  private TableSnapshot open(
      Database database,
      OpenSnapshot open,
      Session session,
      String account,
      String name,
      Barrier barrier)
      throws SQLException {
    session.beginSnapshot();
    PinnedTable pinned = barrier.pin(session, steps::definitionRead);
    if (pinned == null) {
      throw missing(account, name);
    }
    StoredTable table = pinned.table();
    if (table.state() != TableState.LIVE) {
      throw new TableInUseException("Table " + name + " is DELETING.");
    }
    steps.instantFixed();
    Set<Integer> spaces = new TreeSet<>(table.spaces());
    spaces.retainAll(pinned.lock(session));
    boolean keyOrdered = new SpaceRows(table.id(), Spaces.ITEMS, true).isKeyOrdered(session);
    if (!keyOrdered) {
      LOG.warn(
          "Instance {}: the items of table {} have no unique index of their keys' bytes; its"
              + " snapshot is complete, but in no order. Copy the table to a new one to mend it.",
          instance,
          name);
    }
    barrier.close();
    steps.beforeItems();
    return new PostgresSnapshot(
        open,
        database,
        steps,
        table.withSpaces(spaces),
        keyOrdered,
        new SnapshotMarker(MARKER_KIND, pinned.marker()));
  }
}
