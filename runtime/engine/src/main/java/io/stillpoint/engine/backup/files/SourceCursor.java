package io.stillpoint.engine.backup.files;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.backup.store.BackupException;
import io.stillpoint.protocol.model.StoredItem;
import org.jspecify.annotations.Nullable;

/**
 * Reads the parts of a source in sequence, and tracks where a later attempt can resume. Not
 * thread-safe.
 */
public final class SourceCursor implements ItemSource.Items {
  /**
   * A position in the source.
   *
   * @param parts the number of complete parts
   * @param offset the number of items read from the next part
   * @param items the number of all items before the position
   * @param bytes their DynamoDB size
   */
  public record Checkpoint(int parts, long offset, long items, long bytes) {
    public static final Checkpoint START = new Checkpoint(0, 0, 0, 0);
  }

  private final ItemSource source;
  private ItemSource.@Nullable Items part;
  private int parts;
  private long offset;
  private long items;
  private long bytes;

  /** The number of items that {@link #seek} has yet to pass. */
  private long toSkip;

  /** Creates a cursor. Unless it is at the start, {@link #seek} before reading. */
  public SourceCursor(ItemSource source, Checkpoint from) {
    this.source = source;
    parts = from.parts();
    offset = from.offset();
    items = from.items();
    bytes = from.bytes();
    toSkip = offset;
  }

  /** Skips the items of the current part that precede the position. False if time ran out. */
  public boolean seek(Deadline until) {
    while (toSkip > 0) {
      if (part().next() == null) {
        throw new BackupException(
            "The source files changed while the job was interrupted. Start it again.");
      }
      if (--toSkip > 0 && until.hasPassed()) {
        return false;
      }
    }
    return true;
  }

  private ItemSource.Items part() {
    if (part == null) {
      part = source.open(parts);
    }
    return part;
  }

  @Override
  public @Nullable StoredItem next() {
    while (!isExhausted()) {
      StoredItem item = part().next();
      if (item != null) {
        offset++;
        items++;
        bytes += item.size();
        return item;
      }
      close();
      parts++;
      offset = 0;
    }
    return null;
  }

  public boolean isExhausted() {
    return parts == source.parts();
  }

  /** Returns the position after the last item that was read. */
  public Checkpoint checkpoint() {
    return new Checkpoint(parts, offset, items, bytes);
  }

  @Override
  public void close() {
    if (part != null) {
      part.close();
      part = null;
    }
  }
}
