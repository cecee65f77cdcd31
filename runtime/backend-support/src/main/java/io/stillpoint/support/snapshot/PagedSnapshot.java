package io.stillpoint.support.snapshot;

import io.stillpoint.api.error.SnapshotExpiredException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.SnapshotMarker;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Implements the cursor rules of {@link TableSnapshot} for a backend that reads in pages. A
 * subclass supplies the pages and releases the snapshot's resources.
 *
 * <p>One cursor is open at a time, and the item cursor comes last. The snapshot ends when the last
 * page of items is fetched or any fetch fails. A cursor throws its first error once and then
 * returns null.
 */
public abstract class PagedSnapshot implements TableSnapshot {
  /**
   * Consecutive entries of a space.
   *
   * @param entries a mutable queue that the cursor consumes; may be empty only on the last page
   * @param last true only if no further entries exist
   */
  public record Page(Queue<Entry> entries, boolean last) {}

  /** Reads one space from start to end. Only {@link #close} may be called concurrently. */
  public interface PageReader {
    /**
     * Fetches the next page. Blocks.
     *
     * @throws StorageException if the fetch fails, which ends the snapshot
     */
    Page next();

    /** Releases this reader while the snapshot stays open. Called at most once, from any thread. */
    default void close() {}
  }

  /** How the consumer ended a snapshot. */
  public enum End {
    /** The last page of items was fetched. The cursor still returns the buffered entries. */
    DRAINED,
    /** The snapshot was closed, or a fetch failed. */
    CLOSED
  }

  private final String table;
  private final StoredTable stored;
  private final boolean keyOrdered;
  private final SnapshotMarker marker;
  private @Nullable Cursor current;
  private boolean itemsOpened;

  /** Creates a snapshot of {@code stored}, the catalog record as of the snapshot. */
  protected PagedSnapshot(StoredTable stored, boolean keyOrdered, SnapshotMarker marker) {
    this.stored = stored;
    this.keyOrdered = keyOrdered;
    this.marker = marker;
    table = "table " + stored.name();
  }

  /**
   * Opens a reader for one of the table's spaces.
   *
   * @param anyOrder whether the fastest order may be used instead of key order
   */
  protected abstract PageReader openReader(int space, boolean anyOrder);

  /** Returns why the snapshot ended, or null while it is open. */
  protected abstract @Nullable String endReason();

  /**
   * Releases all of the snapshot's resources before returning. Must be idempotent and thread-safe.
   *
   * @param reason the value for {@link #endReason}; the first reason wins
   */
  protected abstract void end(End how, String reason);

  @Override
  public final StoredTable table() {
    return stored;
  }

  @Override
  public final boolean keyOrdered() {
    return keyOrdered;
  }

  @Override
  public final SnapshotMarker marker() {
    return marker;
  }

  @Override
  public final EntryCursor items() {
    return open(Spaces.ITEMS, false);
  }

  @Override
  public final EntryCursor itemsInAnyOrder() {
    return open(Spaces.ITEMS, true);
  }

  @Override
  public final EntryCursor entries(int space) {
    return open(space, false);
  }

  private synchronized EntryCursor open(int space, boolean anyOrder) {
    if (!stored.spaces().contains(space)) {
      throw new TableNotFoundException(
          "Space " + space + " of " + table + " did not exist when the snapshot was taken.");
    }
    if (itemsOpened) {
      throw new IllegalStateException("No cursor can be opened after the item cursor");
    }
    if (current != null && current.isOpen()) {
      throw new IllegalStateException("Close the open cursor before opening another");
    }
    current = new Cursor(openReader(space, anyOrder), space == Spaces.ITEMS);
    itemsOpened = space == Spaces.ITEMS;
    return current;
  }

  @Override
  public final void close() {
    end(End.CLOSED, "the snapshot of " + table + " was closed");
  }

  private final class Cursor implements EntryCursor {
    private final PageReader reader;

    /** Whether this is the item cursor, whose end also ends the snapshot. */
    private final boolean isItemCursor;

    private Queue<Entry> page = new ArrayDeque<>();
    private boolean errorThrown;
    private volatile boolean drained;
    private volatile boolean closed;

    Cursor(PageReader reader, boolean isItemCursor) {
      this.reader = reader;
      this.isItemCursor = isItemCursor;
    }

    /** Returns whether this cursor may still fetch pages. */
    boolean isOpen() {
      return !drained && !closed;
    }

    @Override
    public @Nullable Entry next() {
      if (errorThrown) {
        return null;
      }
      try {
        if (!drained) {
          requireOpen();
          if (page.isEmpty()) {
            fetch();
          }
        } else if (closed && !page.isEmpty()) {
          throw closedEarly();
        }
      } catch (StorageException e) {
        errorThrown = true;
        page = new ArrayDeque<>();
        throw e;
      }
      return page.poll();
    }

    private void requireOpen() {
      String endReason = endReason();
      if (endReason != null) {
        throw new SnapshotExpiredException(endReason);
      }
      if (closed) {
        throw closedEarly();
      }
    }

    private SnapshotExpiredException closedEarly() {
      return new SnapshotExpiredException("the cursor of " + table + " was closed before its end");
    }

    private void fetch() {
      Page next = null;
      try {
        next = reader.next();
      } finally {
        if (next == null) {
          end(End.CLOSED, "a page of " + table + " could not be read");
        }
      }
      page = next.entries();
      if (next.last()) {
        drained = true;
        if (isItemCursor) {
          end(End.DRAINED, "the snapshot of " + table + " was read to its end");
        } else {
          reader.close();
        }
      }
    }

    @Override
    public void close() {
      boolean wasOpen = isOpen();
      closed = true;
      if (isItemCursor) {
        PagedSnapshot.this.close();
      } else if (wasOpen) {
        reader.close();
      }
    }
  }
}
