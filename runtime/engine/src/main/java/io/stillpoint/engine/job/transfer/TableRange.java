package io.stillpoint.engine.job.transfer;

import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.SpaceSize;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.engine.item.write.WriteContributors;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the entries that a copy of a table needs, space by space and in scan order. The batches
 * come from different instants, so the caller must replicate the keys that change meanwhile.
 */
public final class TableRange implements Range<TableRange.Position> {
  /**
   * A position in the table.
   *
   * @param complete whether nothing follows it
   * @param items the number of items since the range was opened
   * @param bytes their DynamoDB size
   */
  public record Position(Cursor cursor, boolean complete, long items, long bytes) {}

  private final TableData source;
  private final List<Integer> spaces;
  private Position position;

  /** Opens the range at the start, or at the cursor of a position that is not complete. */
  public TableRange(TableData source, Cursor from) {
    this.source = source;
    spaces = WriteContributors.copiedSpaces(source.copy().definition());
    position = new Position(from, false, 0, 0);
  }

  @Override
  public Overlap overlap() {
    // A scan returns no key twice, so the pipeline may write several batches at once.
    return Overlap.WRITES;
  }

  @Override
  public @Nullable Batch<Position> read(int limit) {
    if (position.complete()) {
      return null;
    }
    // The cursor counts the spaces that have been scanned completely.
    int space = spaces.get(position.cursor().scan());
    Page page = source.sizedPage(space, position.cursor().from(), limit);
    SpaceSize items = space == Spaces.ITEMS ? SpaceSize.of(page.entries()) : new SpaceSize(0, 0);
    Cursor next = position.cursor().after(page);
    position =
        new Position(
            next,
            next.scan() == spaces.size(),
            position.items() + items.entries(),
            position.bytes() + items.bytes());
    return new Batch<>(
        space, source.withoutAppended(space, page.entries(), dirty -> true), position);
  }
}
