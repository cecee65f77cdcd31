package io.stillpoint.cassandra.catalog;

import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.cassandra.cql.CqlErrors;
import io.stillpoint.cassandra.cql.Database;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Caches table records for the data path and checks revisions against the catalog. Concurrent
 * checks of a table share one read. Thread-safe.
 */
public final class Definitions {
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);

  /** The age up to which a check also serves eventually consistent point reads. */
  private static final Duration RECENT = Duration.ofMillis(100);

  private record Cached(TableRecord record, Deadline recentUntil) {}

  private final CatalogRows rows;
  private final Map<TableId, Cached> cache = new ConcurrentHashMap<>();

  /**
   * Has a key while its table is being read. The value is the next read, or null if none is wanted.
   */
  private final Map<TableId, CompletableFuture<TableRecord>> reading = new HashMap<>();

  public Definitions(CatalogRows rows) {
    this.rows = rows;
  }

  /**
   * Returns the cached record of a revision, which may have been superseded, or null. Does not
   * block.
   */
  public TableRecord cached(TableRevision table) {
    Cached cached = cache.get(table.table());
    return cached != null && staleness(table, cached.record()) == null ? cached.record() : null;
  }

  /** Returns whether the revision was current within the last 100 ms. Does not block. */
  public boolean isRecent(TableRevision table) {
    Cached cached = cache.get(table.table());
    return cached != null
        && !cached.recentUntil().hasPassed()
        && staleness(table, cached.record()) == null;
  }

  /** Discards the record of a table that this server has changed. */
  public void forget(TableId table) {
    cache.remove(table);
  }

  /**
   * Returns the record of a revision, from the cache if possible.
   *
   * @throws StaleTableException if the revision is neither cached nor current
   */
  public TableRecord resolve(TableRevision table, Deadline deadline) {
    TableRecord record = cached(table);
    return record != null ? record : verify(table, deadline);
  }

  /**
   * Checks a revision with a read that starts after this call does.
   *
   * @throws StaleTableException if the revision is not current
   */
  public TableRecord verify(TableRevision table, Deadline deadline) {
    TableRecord record = Database.await(read(table.table()), deadline);
    CommitOutcome.Stale stale = staleness(table, record);
    if (stale != null) {
      throw new StaleTableException(stale);
    }
    return record;
  }

  /** Like {@link #verify}, but does not block and fails with the SPI's exceptions. */
  public CompletableFuture<Void> beginVerify(TableRevision table, Deadline deadline) {
    return read(table.table())
        .copy()
        .orTimeout(deadline.remainingNanos(), TimeUnit.NANOSECONDS)
        .handle(
            (record, failure) -> {
              if (failure != null) {
                throw CqlErrors.translate(failure);
              }
              CommitOutcome.Stale stale = staleness(table, record);
              if (stale != null) {
                throw stale.exception();
              }
              return null;
            });
  }

  private static CommitOutcome.Stale staleness(TableRevision expected, TableRecord record) {
    if (record != null && record.pending()) {
      return new CommitOutcome.Stale(
          expected.table(), record.table().revision(), record.table().state());
    }
    return expected.fence(record == null ? null : record.table());
  }

  private CompletableFuture<TableRecord> read(TableId table) {
    synchronized (reading) {
      if (reading.containsKey(table)) {
        return reading.computeIfAbsent(table, key -> new CompletableFuture<>());
      }
      reading.put(table, null);
    }
    CompletableFuture<TableRecord> result = new CompletableFuture<>();
    start(table, result);
    return result;
  }

  private void start(TableId table, CompletableFuture<TableRecord> result) {
    Deadline recentUntil = Deadline.after(RECENT);
    var unused =
        rows.beginGet(CatalogRows.RowName.table(table), Deadline.after(READ_TIMEOUT))
            .thenApply(TableRecord::decode)
            .whenComplete(
                (record, failure) -> {
                  cache.compute(
                      table, (key, old) -> record == null ? null : new Cached(record, recentUntil));
                  if (failure == null) {
                    result.complete(record);
                  } else {
                    result.completeExceptionally(failure);
                  }
                  startNext(table);
                });
  }

  private void startNext(TableId table) {
    CompletableFuture<TableRecord> next;
    synchronized (reading) {
      next = reading.remove(table);
      if (next == null) {
        return;
      }
      reading.put(table, null);
    }
    start(table, next);
  }
}
