package io.stillpoint.engine.conduct;

import io.stillpoint.api.backend.Limits;
import io.stillpoint.api.backend.OnlineCopy;
import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.snapshot.SnapshotMarker;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.format.table.TableSnapshots;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * An instance's snapshots as the engine reads them: items that are out of order under {@code
 * keyOrdered}, errors beside the contract's, and permits that do not come back are told of. That a
 * stream has ended too early and says nothing cannot be seen from here.
 */
public final class GuardedSnapshots implements SnapshotEngine {
  private final SnapshotEngine snapshots;
  private final Conduct conduct;
  private final Supplier<Limits> limits;

  /** Snapshots and copies that the engine holds, counted from before they are opened. */
  private final AtomicInteger held = new AtomicInteger();

  /** Permits that somebody else held after the last release, and how often it was one more. */
  private int othersTook;

  private int grewInARow;

  /**
   * @param limits the instance's, as they are now; null while it is away
   */
  public GuardedSnapshots(SnapshotEngine snapshots, Conduct conduct, Supplier<Limits> limits) {
    this.snapshots = snapshots;
    this.conduct = conduct;
    this.limits = limits;
  }

  private <T> T guarded(String what, Supplier<T> call) {
    try {
      return call.get();
    } catch (StorageException | IllegalStateException | OutOfMemoryError e) {
      throw e;
    } catch (RuntimeException | Error e) {
      conduct.failed("threw " + e + " in " + what, e);
      throw new InternalException("the backend failed in " + what, e);
    }
  }

  @Override
  public TableSnapshot openTableSnapshot(String account, String table) {
    held.incrementAndGet();
    try {
      return new Snapshot(
          guarded("openTableSnapshot", () -> TableSnapshots.open(snapshots, account, table)));
    } catch (RuntimeException e) {
      held.decrementAndGet();
      throw e;
    }
  }

  /** The same instance's copies, which may hold what its snapshots hold. */
  public OnlineCopy counted(OnlineCopy copy) {
    return (target, progress) -> {
      held.incrementAndGet();
      try {
        return copy.copyTo(target, progress);
      } finally {
        held.decrementAndGet();
      }
    };
  }

  /**
   * Other bundles may hold snapshots of the instance too, so that a permit is taken that the engine
   * does not hold says nothing yet. One more after each snapshot that was closed does. While the
   * engine has others open nothing can be said: each gives its permit back at its last page, which
   * is before it is closed.
   */
  private synchronized void released() {
    if (held.decrementAndGet() > 0) {
      return;
    }
    Limits now = limits.get();
    if (now == null || held.get() > 0) {
      return;
    }
    int others = now.permits() - now.freePermits();
    grewInARow = others > othersTook ? grewInARow + 1 : 0;
    othersTook = others;
    if (grewInARow > 1) {
      conduct.failed("keeps the permits of snapshots that were closed", null);
    }
  }

  private final class Snapshot implements TableSnapshot {
    private final TableSnapshot snapshot;
    private boolean closed;

    Snapshot(TableSnapshot snapshot) {
      this.snapshot = snapshot;
    }

    @Override
    public StoredTable table() {
      return snapshot.table();
    }

    @Override
    public SnapshotMarker marker() {
      return snapshot.marker();
    }

    @Override
    public boolean keyOrdered() {
      return snapshot.keyOrdered();
    }

    @Override
    public EntryCursor items() {
      return new Cursor(guarded("items", snapshot::items), keyOrdered());
    }

    @Override
    public EntryCursor itemsInAnyOrder() {
      return new Cursor(guarded("items", snapshot::itemsInAnyOrder), false);
    }

    @Override
    public EntryCursor entries(int space) {
      return new Cursor(guarded("entries", () -> snapshot.entries(space)), false);
    }

    @Override
    public void close() {
      guarded(
          "close",
          () -> {
            snapshot.close();
            return null;
          });
      synchronized (this) {
        if (closed) {
          return;
        }
        closed = true;
      }
      released();
    }
  }

  private final class Cursor implements EntryCursor {
    private final EntryCursor cursor;
    private final boolean ordered;
    private final Supplier<Entry> next;
    private EntryKey last;

    Cursor(EntryCursor cursor, boolean ordered) {
      this.cursor = cursor;
      this.ordered = ordered;
      next = cursor::next;
    }

    @Override
    public Entry next() {
      Entry entry = guarded("next", next);
      if (ordered && entry != null) {
        if (last != null && entry.key().compareTo(last) <= 0) {
          close();
          conduct.failed("sent items out of order that it calls ordered", null);
          throw new InternalException("the backend sent items out of order");
        }
        last = entry.key();
      }
      return entry;
    }

    @Override
    public void close() {
      guarded(
          "close",
          () -> {
            cursor.close();
            return null;
          });
    }
  }
}
