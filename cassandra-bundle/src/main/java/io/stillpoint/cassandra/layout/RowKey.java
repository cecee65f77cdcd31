package io.stillpoint.cassandra.layout;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.cassandra.cql.Cql;
import io.stillpoint.cassandra.cql.Request;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Addresses the row of an entry.
 *
 * @param key the {@linkplain EntryKey#joined joined} key of the entry
 */
public record RowKey(Partition partition, Bytes key) implements Comparable<RowKey> {
  /** The clause that selects a row. */
  public static final String WHERE = " WHERE k = ? AND space = ? AND key = ?";

  /** Binds a statement that has only the parameters of {@link #WHERE}. */
  public Request bind(Cql statement) {
    return bind(statement, List.of(), List.of());
  }

  /** Binds a statement that has further parameters before and after those of {@link #WHERE}. */
  public Request bind(Cql statement, List<?> before, List<?> after) {
    List<Object> values = new ArrayList<>(before);
    Collections.addAll(values, partition.key(), partition.space(), key);
    values.addAll(after);
    return statement.on(partition.cqlTable(), values.toArray());
  }

  public void write(BlobWriter out) {
    out.text(partition.cqlTable()).number(partition.space()).number(partition.token()).bytes(key);
  }

  public static RowKey read(BlobReader in) {
    return new RowKey(new Partition(in.text(), in.number(), in.number()), in.bytes());
  }

  @Override
  public int compareTo(RowKey other) {
    int order = partition.compareTo(other.partition);
    return order != 0 ? order : key.compareTo(other.key);
  }
}
