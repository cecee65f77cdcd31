package io.stillpoint.support.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.SnapshotMarker;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PagedSnapshotTest {
  private static final StoredTable TABLE =
      StoredTable.created(
          new NewTable(TableId.random(), "000000000000", "Music", Spaces.FIXED, Bytes.EMPTY));

  /** A snapshot whose page fetches always fail. */
  private static final class FailingSnapshot extends PagedSnapshot {
    private final InternalException error;
    private String ended;

    FailingSnapshot(InternalException error) {
      super(TABLE, true, new SnapshotMarker("test", "1"));
      this.error = error;
    }

    @Override
    protected PageReader openReader(int space, boolean anyOrder) {
      return () -> {
        throw error;
      };
    }

    @Override
    protected String endReason() {
      return ended;
    }

    @Override
    protected void end(End how, String reason) {
      ended = ended == null ? reason : ended;
    }
  }

  @Test
  @Tag("SNAP-3")
  void failedFetchEndsSnapshotAndThrowsOnce() {
    InternalException error = new InternalException("a damaged page");
    FailingSnapshot snapshot = new FailingSnapshot(error);
    EntryCursor cursor = snapshot.entries(Spaces.TOKENS);
    assertSame(error, assertThrows(InternalException.class, cursor::next));
    assertEquals("a page of table Music could not be read", snapshot.endReason());
    assertNull(cursor.next());
  }
}
