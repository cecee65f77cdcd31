package io.stillpoint.engine.backup.files;

import io.stillpoint.engine.model.StoredItem;

/**
 * Reads the parts of a source in sequence, and tracks where a later attempt can resume. Not
 * thread-safe.
 */
public final class SourceCursor implements ItemSource.Items {
  /** The number of complete parts, with the number and DynamoDB size of their items. */
  public record Checkpoint(int parts, long items, long bytes) {
    public static final Checkpoint START = new Checkpoint(0, 0, 0);
  }

  private final ItemSource source;
  private Checkpoint checkpoint;
  private ItemSource.Items part;
  private long items;
  private long bytes;

  public SourceCursor(ItemSource source, Checkpoint from) {
    this.source = source;
    checkpoint = from;
    items = from.items();
    bytes = from.bytes();
  }

  @Override
  public StoredItem next() {
    while (!isExhausted()) {
      if (part == null) {
        part = source.open(checkpoint.parts());
      }
      StoredItem item = part.next();
      if (item != null) {
        items++;
        bytes += item.size();
        return item;
      }
      close();
      checkpoint = new Checkpoint(checkpoint.parts() + 1, items, bytes);
    }
    return null;
  }

  public boolean isExhausted() {
    return checkpoint.parts() == source.parts();
  }

  public Checkpoint checkpoint() {
    return checkpoint;
  }

  public long items() {
    return items;
  }

  public long bytes() {
    return bytes;
  }

  @Override
  public void close() {
    if (part != null) {
      part.close();
      part = null;
    }
  }
}
