package io.stillpoint.postgres.storage;

import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.KeyLock;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.postgres.database.Held;
import io.stillpoint.postgres.database.Session;
import io.stillpoint.postgres.database.UndefinedRelationException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** The stripes of some keys, held by an open transaction that the batch is then a part of. */
final class LockedKeys implements KeyLock {
  private final Database database;
  private final Deadline deadline;
  private final List<Entry> entries;

  /** Null when the keys are let go of. */
  private Held held;

  private LockedKeys(Database database, Deadline deadline, Held held, List<Entry> entries) {
    this.database = database;
    this.deadline = deadline;
    this.held = held;
    this.entries = entries;
  }

  static LockedKeys lock(
      Database database, List<TableRevision> tables, List<ReadKey> keys, Deadline deadline) {
    Held held = database.hold(deadline);
    LockedKeys locked = null;
    try {
      List<Entry> entries = lockAndRead(held.session(), tables, keys);
      locked = new LockedKeys(database, deadline, held, entries);
      return locked;
    } catch (SQLException e) {
      RuntimeException failure = database.failure(e);
      if (failure instanceof UndefinedRelationException) {
        // It went with its table, or with an index.
        TableRevision first = tables.get(0);
        throw Fence.none(first.table()).stale(first);
      }
      throw failure;
    } finally {
      if (locked == null) {
        held.close();
      }
    }
  }

  private static List<Entry> lockAndRead(
      Session session, List<TableRevision> tables, List<ReadKey> keys) throws SQLException {
    session.begin();
    Stripes stripes = new Stripes();
    EntryQuery query = new EntryQuery(tables);
    for (int i = 0; i < keys.size(); i++) {
      ReadKey key = keys.get(i);
      Relation relation = Relation.of(key.table(), key.space());
      stripes.add(key.table(), relation, relation.key(key.key()), true);
      query.add(i, key.table(), key.space(), key.key(), true);
    }
    stripes.lock(session, tables, keys.size());
    EntryQuery.Found found = query.run(session);
    found.require(tables);
    List<Entry> entries = new ArrayList<>(keys.size());
    for (int i = 0; i < keys.size(); i++) {
      entries.add(found.entries().get(i));
    }
    return entries;
  }

  @Override
  public List<Entry> entries() {
    return entries;
  }

  @Override
  public CommitOutcome commit(Batch batch) {
    Held had = held;
    if (had == null) {
      throw new IllegalStateException("the keys are not held any more");
    }
    held = null;
    return new Commits(database).commit(batch, had, deadline);
  }

  @Override
  public void close() {
    if (held != null) {
      held.close();
      held = null;
    }
  }
}
