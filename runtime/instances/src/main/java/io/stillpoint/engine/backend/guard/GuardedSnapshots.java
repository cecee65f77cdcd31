package io.stillpoint.engine.backend.guard;

import io.stillpoint.api.backend.Limits;
import io.stillpoint.api.backend.OnlineCopy;
import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.snapshot.SnapshotMarker;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.format.table.TableSnapshots;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a {@link SnapshotEngine} and reports its contract violations: unordered items in a {@code
 * keyOrdered} snapshot, unexpected exceptions and leaked permits. {@code SampledItems} detects a
 * cursor that silently ends early.
 */
public final class GuardedSnapshots implements SnapshotEngine {
  /** A snapshot counts as one call, however much is read from it. */
  public static final String OPERATION = "snapshot";

  private final SnapshotEngine snapshots;
  private final BackendMonitor monitor;
  private final Supplier<Limits> limits;

  /** Snapshots and online copies that the engine has open or is opening. */
  private final AtomicInteger openCount = new AtomicInteger();

  /** Permits that were still taken when the engine last had nothing open. */
  private int externalPermits;

  private int consecutiveIncreases;

  /**
   * Wraps a snapshot engine.
   *
   * @param limits supplies the instance's current limits, or null while it is unavailable
   */
  public GuardedSnapshots(
      SnapshotEngine snapshots, BackendMonitor monitor, Supplier<Limits> limits) {
    this.snapshots = snapshots;
    this.monitor = monitor;
    this.limits = limits;
  }

  private <T> T guarded(String operation, Supplier<T> call) {
    try {
      return call.get();
    } catch (StorageException e) {
      monitor.counters().amend(OPERATION, CallOutcome.ofFailure(e));
      throw monitor.attribute(e);
    } catch (IllegalStateException | OutOfMemoryError e) {
      throw e;
    } catch (RuntimeException | Error e) {
      monitor.reportViolation(OPERATION, "threw " + e + " in " + operation, e);
      throw monitor.attribute(new InternalException("the backend failed in " + operation, e));
    }
  }

  @Override
  public TableSnapshot openTableSnapshot(String account, String table, Deadline deadline) {
    monitor.counters().count(OPERATION, CallOutcome.ANSWERED);
    openCount.incrementAndGet();
    try {
      return new Snapshot(
          guarded(
              "openTableSnapshot", () -> TableSnapshots.open(snapshots, account, table, deadline)));
    } catch (RuntimeException e) {
      openCount.decrementAndGet();
      throw e;
    }
  }

  /** Wraps the instance's online copy service, so that its permits are not mistaken for leaks. */
  public OnlineCopy track(OnlineCopy copy) {
    return (target, progress) -> {
      openCount.incrementAndGet();
      try {
        return copy.copyTo(target, progress);
      } finally {
        openCount.decrementAndGet();
      }
    };
  }

  /**
   * Checks for leaked permits. Other bundles may hold snapshots too, so only a count that grows
   * with every closed snapshot indicates a leak. The check is skipped while the engine has other
   * snapshots open, because each releases its permit at its last page, before it is closed.
   */
  private synchronized void onSnapshotClosed() {
    if (openCount.decrementAndGet() > 0) {
      return;
    }
    Limits current = limits.get();
    if (current == null || openCount.get() > 0) {
      return;
    }
    int external = current.permits() - current.freePermits();
    consecutiveIncreases = external > externalPermits ? consecutiveIncreases + 1 : 0;
    externalPermits = external;
    if (consecutiveIncreases > 1) {
      monitor.reportViolation(OPERATION, "leaked the permits of closed snapshots", null);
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
    public Optional<String> session() {
      return guarded("session", snapshot::session);
    }

    @Override
    public boolean keyOrdered() {
      return snapshot.keyOrdered();
    }

    @Override
    public EntryCursor items() {
      return new Cursor(
          guarded("items", snapshot::items), table().id(), Spaces.ITEMS, keyOrdered());
    }

    @Override
    public EntryCursor itemsInAnyOrder() {
      return new Cursor(
          guarded("items", snapshot::itemsInAnyOrder), table().id(), Spaces.ITEMS, false);
    }

    @Override
    public EntryCursor entries(int space) {
      return new Cursor(
          guarded("entries", () -> snapshot.entries(space)), table().id(), space, false);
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
      onSnapshotClosed();
    }
  }

  private final class Cursor implements EntryCursor {
    private final EntryCursor cursor;
    private final TableId table;
    private final int space;
    private final boolean ordered;
    private final Supplier<Entry> next;
    private @Nullable EntryKey last;

    Cursor(EntryCursor cursor, TableId table, int space, boolean ordered) {
      this.table = table;
      this.space = space;
      this.cursor = cursor;
      this.ordered = ordered;
      next = cursor::next;
    }

    @Override
    public @Nullable Entry next() {
      Entry stored = guarded("next", next);
      if (stored == null) {
        return null;
      }
      Entry entry = monitor.checksums().verify(new ReadKey(table, space, stored.key()), stored);
      if (ordered) {
        if (last != null && entry.key().compareTo(last) <= 0) {
          close();
          throw monitor.reportWrongAnswer(
              OPERATION, "returned items out of order from a key-ordered snapshot");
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
