package io.stillpoint.cassandra.cql;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.cql.Row;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.InternalException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The text of a prepared statement.
 *
 * @param name what the statement does, such as {@code lock}
 * @param text has {@code %s} in place of the table name
 */
public record Cql(String name, String text, boolean conditional) {
  /** Describes a read, or a write that can safely be repeated. */
  public static Cql plain(String name, String text) {
    return new Cql(name, text, false);
  }

  /** Describes a lightweight transaction. */
  public static Cql lwt(String name, String text) {
    return new Cql(name, text, true);
  }

  /** Returns a request at QUORUM. Values may be null, and {@link Bytes} stands for a blob. */
  public Request on(String table, @Nullable Object... values) {
    return new Request(
        table, List.of(new Request.Part(this, Arrays.asList(values))), ConsistencyLevel.QUORUM);
  }

  /**
   * Returns a blob column that the backend always fills.
   *
   * @throws InternalException if it is null or empty, so that the row is damaged
   */
  public static Bytes requiredBlob(Row row, int column) {
    Bytes blob = blob(row, column);
    if (blob == null) {
      throw new InternalException("A row in the keyspace is damaged: a column has no value.");
    }
    return blob;
  }

  /** Returns a blob column, or null if it is null or empty. */
  public static @Nullable Bytes blob(Row row, int column) {
    ByteBuffer buffer = row.getBytesUnsafe(column);
    if (buffer == null || !buffer.hasRemaining()) {
      return null;
    }
    byte[] bytes = new byte[buffer.remaining()];
    buffer.duplicate().get(bytes);
    return Bytes.wrap(bytes);
  }
}
