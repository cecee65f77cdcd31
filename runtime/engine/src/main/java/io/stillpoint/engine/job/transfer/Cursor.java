package io.stillpoint.engine.job.transfer;

import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Page;
import org.jspecify.annotations.Nullable;

/**
 * A position in a sequence of scans, from which a copy or a comparison can resume.
 *
 * @param scan the number of completed scans
 * @param from the inclusive start key in the current scan, or null for its beginning
 */
public record Cursor(int scan, @Nullable EntryKey from) {
  public static final Cursor START = new Cursor(0, null);

  /** Returns the position that follows a page read at this position. */
  public Cursor after(Page page) {
    return page.more()
        ? new Cursor(scan, page.entries().getLast().key().next())
        : new Cursor(scan + 1, null);
  }
}
