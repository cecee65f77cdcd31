package io.stillpoint.sqlite.storage;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.sqlite.database.Database;
import io.stillpoint.sqlite.storage.EntryRing.CacheKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Serves point reads from the {@link ItemCache} on the calling thread, or else from SQLite. */
record CachedReads(Database database, Catalog catalog, ItemCache cache, PointReads reads) {
  CompletionStage<List<Entry>> read(
      List<TableRevision> tables, List<ReadKey> keys, Deadline deadline) {
    Map<TableId, TableRow> rows = catalog.committed();
    List<CacheKey> cacheKeys = cacheKeys(rows, keys);
    List<Entry> cached = cacheKeys.isEmpty() ? null : cache.getAll(cacheKeys);
    // Check the tables last, so that no entry comes from a later revision.
    if (cached != null && areCurrent(rows, tables) && !database.isStopped()) {
      return CompletableFuture.completedFuture(cached);
    }
    return database.submitRead(
        connection -> {
          long stamp = cache.stamp();
          List<Entry> entries =
              keys.size() == 1 && tables.size() == 1
                  ? Collections.singletonList(reads.readOne(connection, tables.get(0), keys.get(0)))
                  : reads.readMany(connection, tables, keys);
          cache.fill(cacheKeys, entries, stamp);
          return entries;
        },
        deadline);
  }

  /** Returns an empty list unless every key is an item of a known table. */
  private static List<CacheKey> cacheKeys(Map<TableId, TableRow> rows, List<ReadKey> keys) {
    List<CacheKey> cacheKeys = new ArrayList<>(keys.size());
    for (ReadKey key : keys) {
      TableRow row = rows.get(key.table());
      if (row == null || key.space() != Spaces.ITEMS) {
        return List.of();
      }
      cacheKeys.add(CacheKey.of(row.number(), key.key()));
    }
    return cacheKeys;
  }

  private boolean areCurrent(Map<TableId, TableRow> earlier, List<TableRevision> tables) {
    for (TableRevision table : tables) {
      TableRow row = catalog.committed().get(table.table());
      if (row == null
          || !row.equals(earlier.get(table.table()))
          || table.fence(row.table()) != null) {
        return false;
      }
    }
    return true;
  }
}
