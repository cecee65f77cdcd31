package io.stillpoint.engine.write;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableId;

/**
 * Dirty keys: while a table is in a swap, a batch that changes an item or a token also writes its
 * key to the space DIRTY. The key says that the entry may have changed and nothing of how, so the
 * order of dirty keys means nothing: whoever carries it over reads the entry as it is then. Its
 * write id is the batch's, by which it is seen whether the entry was written again meanwhile.
 *
 * <p>A key that is both an item's and a token's stands for both.
 */
public final class Capture {
  private Capture() {}

  /** The change that belongs into the batch that changes an item or a token of a key. */
  public static Change of(TableId table, EntryKey key) {
    return Change.put(table, Spaces.DIRTY, key, Expectation.any(), Bytes.EMPTY);
  }
}
