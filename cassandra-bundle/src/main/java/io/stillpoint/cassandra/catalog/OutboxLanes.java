package io.stillpoint.cassandra.catalog;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.cassandra.catalog.CatalogRows.RowName;
import io.stillpoint.cassandra.catalog.CatalogRows.Update;
import io.stillpoint.cassandra.layout.Space;
import java.util.List;

/**
 * Tracks the lanes of the outboxes. A lane is a CQL partition to which one server adds a table's
 * change records.
 *
 * <p>The catalog holds the number of lanes. It grows before a new lane is used and never shrinks,
 * so readers also find the records of servers that have stopped. Servers can safely share a lane or
 * change lanes. Thread-safe.
 */
public final class OutboxLanes {
  private final CatalogRows rows;
  private volatile int own;

  public OutboxLanes(CatalogRows rows) {
    this.rows = rows;
  }

  /** Returns the lane for this server's writes. Does not block. */
  public int own() {
    return own;
  }

  /** Directs this server's later writes to a lane, after making the lane known to readers. */
  public void use(int lane, Deadline deadline) {
    while (own != lane) {
      Bytes stored = rows.get(RowName.LANES, deadline);
      if (lane < decode(stored)) {
        own = lane;
      } else {
        rows.applyOnce(
            List.of(new Update(RowName.LANES, stored, Bytes.utf8(Integer.toString(lane + 1)))),
            deadline);
      }
    }
  }

  /** Returns a number of lanes that covers every write that began before this call. */
  public int count(Deadline deadline) {
    return decode(rows.get(RowName.LANES, deadline));
  }

  private static int decode(Bytes stored) {
    return stored == null ? Space.INITIAL_LANES : Integer.parseInt(stored.utf8());
  }
}
