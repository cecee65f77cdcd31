package io.stillpoint.cassandra.layout;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.Row;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.cassandra.cql.Cql;
import io.stillpoint.cassandra.cql.Database;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The row of one entry, as it was read. A batch locks the row before it commits, and afterward
 * <em>publishes</em> its change, which stores the entry and unlocks the row.
 *
 * @param cell the published entry in the form of {@link #encode}, or null if there is none
 * @param lock identifies the batch that has locked the row, or null if it is not locked
 * @param writeTime Cassandra's timestamp, in microseconds, of the lock or else of the entry
 * @param justPublished whether the last write to the row published a put or a deletion marker,
 *     which is a live row that stands for a deleted entry
 */
public record StoredRow(
    RowKey key, @Nullable Bytes cell, @Nullable Bytes lock, long writeTime, boolean justPublished) {
  /**
   * The columns that {@link #of} expects first. Read repair copies only selected columns, so no
   * query may select the lock without the entry.
   */
  public static final String COLUMNS = "entry, lock, WRITETIME(entry), WRITETIME(lock)";

  /** The position of the first column after {@link #COLUMNS}. */
  public static final int NEXT_COLUMN = 4;

  private static final int ENTRY = 0;
  private static final int LOCK = 1;
  private static final int ENTRY_TIME = 2;
  private static final int LOCK_TIME = 3;

  public static final Cql SELECT =
      Cql.plain("read", "SELECT " + COLUMNS + " FROM %s" + RowKey.WHERE);

  /** Decodes a row, which is null if it does not exist. */
  public static StoredRow of(RowKey key, @Nullable Row row) {
    if (row == null) {
      return new StoredRow(key, null, null, 0, false);
    }
    Bytes lock = Cql.blob(row, LOCK);
    long writeTime = row.getLong(lock == null ? ENTRY_TIME : LOCK_TIME);
    // Publishing a put or a marker leaves an empty lock cell, which reads as null but has a write
    // time. Releasing a lock deletes the cell.
    boolean justPublished = lock == null && !row.isNull(LOCK_TIME);
    return new StoredRow(key, Cql.blob(row, ENTRY), lock, writeTime, justPublished);
  }

  /**
   * Reads rows concurrently with {@link Database#read}, without resolving their locks. The result
   * has every key.
   */
  public static Map<RowKey, StoredRow> readAll(
      Database database, Collection<RowKey> keys, boolean consistent, Deadline deadline) {
    if (keys.isEmpty()) {
      return new HashMap<>();
    }
    Iterator<AsyncResultSet> replies =
        database
            .readAll(
                keys.stream().map(key -> key.bind(SELECT).consistent(consistent)).toList(),
                deadline)
            .iterator();
    Map<RowKey, StoredRow> rows = new HashMap<>();
    keys.forEach(key -> rows.put(key, of(key, replies.next().one())));
    return rows;
  }

  /** Encodes an entry as one cell, so that replicas cannot pair a value with another write's ID. */
  public static Bytes encode(WriteId writeId, Bytes value) {
    return writeId.bytes().concat(value);
  }

  /** Returns the published entry, or null if there is none. */
  public @Nullable Entry entry() {
    return decode(EntryKey.split(key.key()), cell);
  }

  /** Decodes the result of {@link #encode}, or returns null for null. */
  public static @Nullable Entry decode(EntryKey key, @Nullable Bytes cell) {
    return cell == null
        ? null
        : new Entry(
            key,
            WriteId.of(cell.slice(0, WriteId.LENGTH).array()),
            cell.slice(WriteId.LENGTH, cell.length()));
  }
}
