package io.stillpoint.cassandra.cql;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import java.util.List;

/** One statement, or several that Cassandra applies atomically to one partition. */
public record Request(String table, List<Part> parts, ConsistencyLevel consistency) {
  /** A statement and its bound values. */
  public record Part(Cql statement, List<Object> values) {}

  /** Combines writes to one partition. All their conditions must hold for any to be applied. */
  public static Request batch(List<Request> writes) {
    return new Request(
        writes.get(0).table(),
        writes.stream().flatMap(write -> write.parts().stream()).toList(),
        ConsistencyLevel.QUORUM);
  }

  /** Returns a read from a quorum if {@code consistent}, and otherwise from one replica. */
  public Request consistent(boolean consistent) {
    return consistent ? this : new Request(table, parts, ConsistencyLevel.LOCAL_ONE);
  }

  /** Returns a read that first settles any lightweight transaction in progress. */
  public Request serial() {
    return new Request(table, parts, ConsistencyLevel.SERIAL);
  }

  /** Returns the first statement. */
  public Cql statement() {
    return parts.get(0).statement();
  }
}
