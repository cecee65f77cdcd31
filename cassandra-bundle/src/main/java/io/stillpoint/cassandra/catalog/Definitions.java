package io.stillpoint.cassandra.catalog;

import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.cassandra.cql.CqlErrors;
import io.stillpoint.cassandra.cql.Database;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Gives reads and writes a table's {@link TableRecord} at the revision that they were planned for.
 *
 * <p>Cassandra cannot check a table's revision in the statement that reads or writes its entries,
 * so there are two separate questions. {@link #resolve} says what a revision contains, which never
 * changes and can be cached. {@link #verify} says whether the revision is still current, which
 * takes a read of the catalog. Thread-safe.
 */
public final class Definitions {
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);

  /** For this long after a catalog read, eventually consistent point reads skip {@link #verify}. */
  private static final Duration RECENT = Duration.ofMillis(100);

  /** A table's last known record, which counts as recent until the deadline. */
  private record Cached(TableRecord record, Deadline recentUntil) {}

  private final CatalogRows rows;
  private final Map<TableId, Cached> cache = new ConcurrentHashMap<>();
  private final SharedReads<TableId, TableRecord> reads = new SharedReads<>(this::readAndCache);

  public Definitions(CatalogRows rows) {
    this.rows = rows;
  }

  /**
   * Returns the cached record of a revision, which may have been superseded, or null. Does not
   * block.
   */
  public @Nullable TableRecord cached(TableRevision table) {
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
   * Checks that a revision is current, and returns its record. The catalog read starts after this
   * call does, so it sees every change that was complete before.
   *
   * @throws StaleTableException if the revision is not current
   */
  public TableRecord verify(TableRevision table, Deadline deadline) {
    TableRecord record = Database.await(reads.read(table.table()), deadline);
    CommitOutcome.Stale stale = staleness(table, record);
    if (stale != null) {
      throw new StaleTableException(stale);
    }
    return record;
  }

  /** Like {@link #verify}, but does not block and fails with the SPI's exceptions. */
  public CompletableFuture<Void> beginVerify(TableRevision table, Deadline deadline) {
    return reads
        .read(table.table())
        .copy()
        .orTimeout(deadline.remainingNanos(), TimeUnit.NANOSECONDS)
        .handle((record, failure) -> {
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

  /**
   * Returns why a record does not have the expected revision, or null if it does. While a change of
   * the definition is {@link TableRecord#pending pending}, every revision is stale.
   *
   * @param record null if the table does not exist
   */
  private static CommitOutcome.@Nullable Stale staleness(
      TableRevision expected, TableRecord record) {
    if (record != null && record.pending()) {
      return new CommitOutcome.Stale(
          expected.table(), record.table().revision(), record.table().state());
    }
    return expected.fence(record == null ? null : record.table());
  }

  /** Reads a table's record, or null. A missing table or a failed read clears the cached record. */
  private CompletableFuture<TableRecord> readAndCache(TableId table) {
    // The record may be superseded as soon as the read has started, so its age counts from now.
    Deadline recentUntil = Deadline.after(RECENT);
    return rows.beginGet(CatalogRows.RowName.table(table), Deadline.after(READ_TIMEOUT))
        .thenApply(TableRecord::decode)
        .whenComplete((record, failure) -> {
          if (record == null) {
            cache.remove(table);
          } else {
            cache.put(table, new Cached(record, recentUntil));
          }
        });
  }
}
