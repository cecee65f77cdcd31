package io.stillpoint.sqlite.storage;

import io.stillpoint.api.storage.Entry;
import io.stillpoint.sqlite.database.Connection;
import io.stillpoint.sqlite.database.Database;
import io.stillpoint.sqlite.storage.EntryRing.CacheKey;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Caches recently read items. A hit always equals what SQLite would return, because the file's only
 * writer reports each write before it commits. Until that transaction ends, the key is neither
 * served nor filled. Thread-safe.
 */
final class ItemCache implements Database.TransactionListener {
  /** Writes are tracked by key hash, so a write also hides the other keys of its stripe. */
  private static final int STRIPES = 8191;

  private record Write(CacheKey key, @Nullable Entry entry) {}

  private final EntryRing entries;

  /** The number of the last transaction that wrote to each stripe. */
  private final long[] lastWritten = new long[STRIPES];

  /** The open transaction's writes to cached keys, in order. */
  private final List<Write> pending = new ArrayList<>();

  /** Whether any part of the open transaction was rolled back. */
  private boolean undone;

  private long endedTransactions;

  ItemCache(long bytes) {
    entries = new EntryRing(bytes);
  }

  /** Returns the entries as of one instant, or null unless all of them are cached. */
  synchronized @Nullable List<Entry> getAll(List<CacheKey> keys) {
    List<Entry> found = new ArrayList<>(keys.size());
    for (CacheKey key : keys) {
      Entry entry = isWrittenSince(key, endedTransactions) ? null : entries.get(key);
      if (entry == null) {
        return null;
      }
      found.add(entry);
    }
    return found;
  }

  /** Returns the stamp for {@link #fill}. The reader must take it before it queries SQLite. */
  synchronized long stamp() {
    return endedTransactions;
  }

  /** Caches the results of a query, except absent entries and those written since the stamp. */
  synchronized void fill(List<CacheKey> keys, List<Entry> read, long stamp) {
    for (int i = 0; i < keys.size(); i++) {
      if (!isWrittenSince(keys.get(i), stamp)) {
        entries.put(keys.get(i), read.get(i));
      }
    }
  }

  private boolean isWrittenSince(CacheKey key, long stamp) {
    return lastWritten[key.hash() % STRIPES] > stamp;
  }

  /**
   * Records a write of the open transaction.
   *
   * @param entry null for a delete
   */
  synchronized void recordWrite(CacheKey key, @Nullable Entry entry) {
    lastWritten[key.hash() % STRIPES] = endedTransactions + 1;
    if (entries.contains(key)) {
      pending.add(new Write(key, entry));
    }
  }

  @Override
  public synchronized void operationUndone(Connection connection) {
    undone = true;
  }

  @Override
  public synchronized void transactionCommitted() {
    endTransaction(!undone);
  }

  @Override
  public synchronized void transactionRolledBack() {
    endTransaction(false);
  }

  private void endTransaction(boolean allApplied) {
    for (Write write : pending) {
      entries.put(write.key(), allApplied ? write.entry() : null);
    }
    pending.clear();
    undone = false;
    endedTransactions++;
  }
}
