package io.stillpoint.postgres.storage;

import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.postgres.catalog.Fence;
import io.stillpoint.postgres.catalog.Relation;
import io.stillpoint.postgres.catalog.StoredKey;
import io.stillpoint.postgres.database.Session;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Applies one batch in a transaction, in three round trips plus the commit:
 *
 * <ol>
 *   <li>Lock each table's items relation, which blocks definition changes, and then the keys.
 *   <li>Read the fences and the entries to evaluate. This statement takes its snapshot after the
 *       locks, so its result stays valid until the commit.
 *   <li>Write the changes.
 * </ol>
 */
final class BatchTransaction {
  /**
   * Writes an empty WAL record. A transaction that writes no WAL does not wait for synchronous
   * standbys.
   */
  static final String EMIT_WAL_RECORD = "pg_logical_emit_message(true, 'stillpoint', ''::text)";

  private final Batch batch;
  private String transactionId;

  BatchTransaction(Batch batch) {
    this.batch = batch;
  }

  /**
   * Runs the batch and returns its outcome. Marks the transaction for rollback unless the batch was
   * applied.
   */
  CommitOutcome run(Session session) throws SQLException {
    EntryQuery.Result found = lockAndRead(session);
    transactionId = found.transactionId();
    for (TableRevision table : batch.tables()) {
      Fence fence = found.fences().get(table.table());
      if (!fence.admits(table)) {
        session.setRollbackOnly();
        return fence.staleOutcome();
      }
      if (!found.spaces().get(table.table())) {
        throw new InternalException("table " + table.table() + " has no such space");
      }
    }
    List<Integer> failed = new ArrayList<>();
    for (int i = 0; i < batch.changes().size(); i++) {
      if (!batch.changes().get(i).expectation().isMetBy(found.entries().get(i))) {
        failed.add(i);
      }
    }
    if (!failed.isEmpty()) {
      session.setRollbackOnly();
      return mismatch(session, failed);
    }
    write(session);
    return applied(found.entries());
  }

  /** Returns the PostgreSQL transaction ID, or null if it has not been read yet. */
  String transactionId() {
    return transactionId;
  }

  private static boolean readsEntry(Change change) {
    return change.wantOld() || change.expectation() != Expectation.any();
  }

  /**
   * Returns whether the change needs its key exclusively. Only unconditional puts can share a lock.
   */
  private static boolean needsExclusiveLock(Change change) {
    return readsEntry(change) || change.kind() != Change.Kind.PUT;
  }

  private EntryQuery.Result lockAndRead(Session session) throws SQLException {
    LockStripes stripes = new LockStripes();
    EntryQuery query = new EntryQuery(batch.tables(), true);
    List<Change> changes = batch.changes();
    for (int i = 0; i < changes.size(); i++) {
      Change change = changes.get(i);
      Relation relation = Relation.of(change.table(), change.space());
      stripes.add(change.table(), relation, relation.key(change.key()), needsExclusiveLock(change));
      if (readsEntry(change)) {
        query.add(i, change.table(), change.space(), change.key(), change.wantOld());
      } else {
        query.checkSpace(change.table(), change.space());
      }
    }
    stripes.lock(session, batch.tables(), changes.size());
    return query.run(session);
  }

  /** Reads the full entries whose expectations failed, while their locks are still held. */
  private CommitOutcome mismatch(Session session, List<Integer> failed) throws SQLException {
    EntryQuery query = new EntryQuery(batch.tables());
    for (int index : failed) {
      Change change = batch.changes().get(index);
      query.add(index, change.table(), change.space(), change.key(), true);
    }
    Map<Integer, Entry> entries = query.run(session).entries();
    Map<Integer, CommitOutcome.Current> current = new HashMap<>();
    failed.forEach(index -> current.put(index, new CommitOutcome.Current(entries.get(index))));
    return new CommitOutcome.Mismatch(current);
  }

  private CommitOutcome applied(Map<Integer, Entry> entries) {
    Map<Integer, Entry> old = new HashMap<>();
    entries.forEach(
        (index, entry) -> {
          if (batch.changes().get(index).wantOld()) {
            old.put(index, entry);
          }
        });
    return old.isEmpty() ? CommitOutcome.Applied.WITHOUT_OLD : new CommitOutcome.Applied(old);
  }

  /** The changes to one relation. */
  private static final class Writes {
    private final List<RowStatements.Row> puts = new ArrayList<>();
    private final List<StoredKey> deletes = new ArrayList<>();
  }

  private void write(Session session) throws SQLException {
    SortedMap<String, Writes> relations = new TreeMap<>();
    for (Change change : batch.changes()) {
      Relation relation = Relation.of(change.table(), change.space());
      StoredKey key = relation.key(change.key());
      if (change.kind() == Change.Kind.PUT) {
        relations
            .computeIfAbsent(relation.name(), name -> new Writes())
            .puts
            .add(new RowStatements.Row(key, batch.writeId(), change.value()));
      } else if (change.kind() == Change.Kind.DELETE) {
        relations.computeIfAbsent(relation.name(), name -> new Writes()).deletes.add(key);
      }
    }
    List<String> statements = new ArrayList<>();
    relations.forEach(
        (name, writes) -> {
          if (!writes.deletes.isEmpty()) {
            statements.add(RowStatements.delete(name));
          }
          if (!writes.puts.isEmpty()) {
            statements.add(RowStatements.put(name));
          }
        });
    if (relations.values().stream().allMatch(writes -> writes.puts.isEmpty())) {
      // Checks and deletes may write nothing, but the state they observed must still be replicated
      // before the batch is acknowledged.
      statements.add("SELECT " + EMIT_WAL_RECORD);
    }
    try (PreparedStatement statement = session.prepare(String.join("; ", statements))) {
      int index = 1;
      for (Writes writes : relations.values()) {
        // All batches write rows in key order to avoid deadlocks.
        if (!writes.deletes.isEmpty()) {
          writes.deletes.sort(Comparator.naturalOrder());
          index = RowStatements.bindDelete(session, statement, index, writes.deletes);
        }
        if (!writes.puts.isEmpty()) {
          writes.puts.sort(Comparator.comparing(RowStatements.Row::key));
          index = RowStatements.bindPut(session, statement, index, writes.puts);
        }
      }
      statement.execute();
    }
  }
}
