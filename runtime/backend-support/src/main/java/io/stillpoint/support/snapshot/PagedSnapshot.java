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

/**
 * What snapshots do alike on every backend that reads pages: one cursor is open at a time, the
 * items' is the last, the fetch of its last page ends the snapshot, as does one that fails, and
 * what cuts a cursor short is told once. The backend reads the pages, and gives back what the
 * snapshot held.
 */
public abstract class PagedSnapshot implements TableSnapshot {
  /**
   * Some entries in a row.
   *
   * @param entries taken from by the cursor; empty only if no other page follows
   * @param last whether no other page follows, for certain
   */
  public record Page(Queue<Entry> entries, boolean last) {}

  /** Reads one space from its beginning to its end. One thread, but for {@link #close}. */
  public interface PageReader {
    /**
     * The next page. Blocks.
     *
     * @throws StorageException if the space cannot be read further; the snapshot ends with it
     */
    Page next();

    /**
     * Ends reading, before or after the last page, where the snapshot goes on. Any thread, once.
     */
    default void close() {}
  }

  /** How a snapshot's reader ended it. */
  public enum End {
    /** The last page of items was fetched; the cursor still hands them out. */
    DRAINED,
    /** It was closed, or a page could not be read. */
    CLOSED
  }

  private final String table;
  private final StoredTable stored;
  private final boolean keyOrdered;
  private final SnapshotMarker marker;
  private Cursor current;
  private boolean itemsGiven;

  /** Creates a snapshot of {@code stored}, the catalog record as of the snapshot. */
  protected PagedSnapshot(StoredTable stored, boolean keyOrdered, SnapshotMarker marker) {
    this.stored = stored;
    this.keyOrdered = keyOrdered;
    this.marker = marker;
    table = "table " + stored.name();
  }

  /**
   * Begins to read a space that the table had.
   *
   * @param anyOrder whether entries may come in the order that is read fastest, instead of by key
   */
  protected abstract PageReader reader(int space, boolean anyOrder);

  /** Why the snapshot has ended, for whoever reads on; null while it is open. */
  protected abstract String ended();

  /**
   * Gives back all that the snapshot holds before it returns. Any thread, also again and again.
   *
   * @param why for {@link #ended}, where the first reason counts
   */
  protected abstract void end(End how, String why);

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
          "There was no space " + space + " of " + table + " at the snapshot's instant.");
    }
    if (itemsGiven) {
      throw new IllegalStateException("the items' stream was given out already; it is the last");
    }
    if (current != null && current.isOpen()) {
      throw new IllegalStateException("a cursor is open; close it before the next");
    }
    current = new Cursor(reader(space, anyOrder), space == Spaces.ITEMS);
    itemsGiven = space == Spaces.ITEMS;
    return current;
  }

  @Override
  public final void close() {
    end(End.CLOSED, "the snapshot of " + table + " was closed");
  }

  private final class Cursor implements EntryCursor {
    private final PageReader reader;

    /** Whether its end is the snapshot's. */
    private final boolean ofItems;

    private Queue<Entry> page = new ArrayDeque<>();
    private boolean told;
    private volatile boolean drained;
    private volatile boolean closed;

    Cursor(PageReader reader, boolean ofItems) {
      this.reader = reader;
      this.ofItems = ofItems;
    }

    /** Whether entries may still be read from the database. */
    boolean isOpen() {
      return !drained && !closed;
    }

    @Override
    public Entry next() {
      if (told) {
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
        told = true;
        page = new ArrayDeque<>();
        throw e;
      }
      return page.poll();
    }

    private void requireOpen() {
      String ended = ended();
      if (ended != null) {
        throw new SnapshotExpiredException(ended);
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
        if (ofItems) {
          end(End.DRAINED, "the snapshot of " + table + " was read to its end");
        } else {
          reader.close();
        }
      }
    }

    @Override
    public void close() {
      boolean reads = isOpen();
      closed = true;
      if (ofItems) {
        PagedSnapshot.this.close();
      } else if (reads) {
        reader.close();
      }
    }
  }
}
