package io.stillpoint.engine.snapshot;

import io.stillpoint.api.error.SnapshotExpiredException;
import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.engine.admin.SnapshotSummary;
import java.time.Duration;
import java.time.Instant;

/**
 * A table snapshot that the engine is reading. One thread reads; any thread may query the progress
 * or expire the snapshot.
 */
final class OpenSnapshot implements AutoCloseable {
  private final long id;
  private final String account;
  private final String table;
  private final String instance;
  private final String holder;
  private final SnapshotEngine openedBy;
  private final TableSnapshot snapshot;
  private final EntryCursor cursor;
  private final boolean keyOrdered;
  private final Runnable onClosed;
  private final Instant since = Instant.now();
  private final long startNanos = System.nanoTime();
  private volatile long items;
  private volatile String expiryReason;

  /**
   * Takes ownership of a snapshot and opens its cursor.
   *
   * @param anyOrder whether to read in the fastest order instead of key order
   * @param onClosed called after each {@link #close}
   */
  OpenSnapshot(
      long id,
      String account,
      String table,
      String instance,
      String holder,
      SnapshotEngine openedBy,
      TableSnapshot snapshot,
      boolean anyOrder,
      Runnable onClosed) {
    this.id = id;
    this.account = account;
    this.table = table;
    this.instance = instance;
    this.holder = holder;
    this.openedBy = openedBy;
    this.snapshot = snapshot;
    this.onClosed = onClosed;
    cursor = anyOrder ? snapshot.itemsInAnyOrder() : snapshot.items();
    keyOrdered = !anyOrder && snapshot.keyOrdered();
  }

  /** Returns the next item, or null at the end; see {@link EntryCursor#next}. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
  Entry next() {
    Entry entry;
    try {
      entry = cursor.next();
    } catch (SnapshotExpiredException e) {
      throw expiryReason == null ? e : new SnapshotExpiredException(expiryReason, e);
    }
    if (entry != null && expiryReason != null) {
      // The backend is still returning items that it buffered before the close.
      throw new SnapshotExpiredException(expiryReason);
    }
    if (entry != null) {
      items++;
    }
    return entry;
  }

  boolean wasOpenedBy(SnapshotEngine engine) {
    return openedBy == engine;
  }

  long items() {
    return items;
  }

  Duration age() {
    return Duration.ofNanos(System.nanoTime() - startNanos);
  }

  /** Returns whether items are guaranteed to arrive in key order. */
  boolean keyOrdered() {
    return keyOrdered;
  }

  String marker() {
    return snapshot.marker().kind() + " " + snapshot.marker().text();
  }

  SnapshotSummary summary() {
    long read = items;
    return new SnapshotSummary(
        id,
        account,
        table,
        instance,
        since,
        read,
        read / Math.max(1e-3, age().toNanos() / 1e9),
        holder);
  }

  /** Closes the snapshot, so that the next read fails with the given reason. */
  void expire(String reason) {
    expiryReason = reason;
    close();
  }

  @Override
  public void close() {
    snapshot.close();
    onClosed.run();
  }
}
