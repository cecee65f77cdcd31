package io.stillpoint.postgres.storage;

import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.postgres.catalog.Fence;
import io.stillpoint.postgres.database.Session;
import io.stillpoint.postgres.database.Sql;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Applies a group of batches on the same tables in one transaction of two round trips. The first
 * takes the locks and reads the fences and entries. The batches are then evaluated in order, each
 * seeing the changes of its predecessors. The second writes the accepted batches and commits.
 */
final class GroupTransaction {
  private final List<PendingBatch> group;
  private final List<TableRevision> tables;
  private final LockStripes.Mode mode;
  private final Map<PendingBatch, CommitOutcome> outcomes = new HashMap<>();
  private @Nullable String transactionId;

  GroupTransaction(List<PendingBatch> group, LockStripes.Mode mode) {
    this.group = group;
    this.mode = mode;
    tables = group.get(0).batch().tables();
  }

  /**
   * Runs the transaction and returns its {@link #outcomes}. May be called again after a rollback.
   */
  Map<PendingBatch, CommitOutcome> run(Session session) throws SQLException {
    outcomes.clear();
    EntryQuery query = new EntryQuery(tables, true);
    Set<Long> busy = lockAndRead(session, query);
    transactionId = query.transactionId();
    WriteSet writes = new WriteSet();
    CommitOutcome stale = checkFences(query);
    if (stale != null) {
      group.forEach(pending -> outcomes.put(pending, stale));
    } else if (tables.stream()
        .noneMatch(table -> busy.contains(LockStripes.tableLock(table.table())))) {
      Iterator<Entry> stored = query.entries().iterator();
      group.forEach(pending -> evaluate(pending, query, stored, busy, writes));
    }
    if (outcomes.values().stream().anyMatch(CommitOutcome.Applied.class::isInstance)) {
      Sql sql = new Sql();
      if (mode.skipsStripes()) {
        sql.append("SET LOCAL lock_timeout = " + GroupWriter.LOCK_TIMEOUT_MILLIS + ";");
      }
      session.executeLast(writes.appendTo(sql));
    } else {
      session.setRollbackOnly();
    }
    return outcomes;
  }

  /**
   * Returns the outcomes that hold if the transaction completes. A batch that was skipped for a
   * busy lock or a large value has none.
   */
  Map<PendingBatch, CommitOutcome> outcomes() {
    return outcomes;
  }

  /** Returns the PostgreSQL transaction ID, or null if it has not been read yet. */
  @Nullable String transactionId() {
    return transactionId;
  }

  private Set<Long> lockAndRead(Session session, EntryQuery query) throws SQLException {
    LockStripes stripes = new LockStripes();
    for (PendingBatch pending : group) {
      for (RowChange row : pending.changes()) {
        Change change = row.change();
        stripes.add(row.stripe(), row.needsExclusiveLock());
        query.addRequiredSpace(change.table(), change.space());
        if (row.readsEntry()) {
          query.add(row.relation(), change.key(), change.wantOld() ? null : row.expectedWriteId());
        }
      }
    }
    return stripes.lockAndRead(session, mode, group.size() > 1 ? query.omitLargeValues() : query);
  }

  /** Returns the outcome of all batches if a table has changed, and otherwise null. */
  private @Nullable CommitOutcome checkFences(EntryQuery query) {
    for (TableRevision table : tables) {
      Fence fence = query.fence(table.table());
      if (!fence.admits(table)) {
        return fence.staleOutcome();
      }
    }
    query.requireFences();
    return null;
  }

  /**
   * Evaluates one batch unless it lacks a lock or a value. Consumes its entries from {@code stored}
   * in either case.
   */
  private void evaluate(
      PendingBatch pending,
      EntryQuery query,
      Iterator<Entry> stored,
      Set<Long> busy,
      WriteSet writes) {
    IdentityHashMap<Change, Entry> current = new IdentityHashMap<>(pending.changes().size());
    boolean locked = true;
    for (RowChange row : pending.changes()) {
      locked &= !busy.contains(row.stripe());
      if (row.readsEntry()) {
        current.put(row.change(), writes.current(row, stored.next()));
      }
    }
    if (current.values().stream().anyMatch(query::isOmitted)) {
      return;
    }
    if (locked) {
      CommitOutcome outcome = pending.batch().evaluate(current::get);
      outcomes.put(pending, outcome);
      if (outcome instanceof CommitOutcome.Applied) {
        pending.changes().forEach(writes::add);
      }
    }
  }
}
