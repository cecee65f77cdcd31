package io.stillpoint.format.table;

import java.util.Objects;

/**
 * The definition of a secondary index.
 *
 * @param space the space that holds the index entries; a table never reuses a space number
 * @param backfilling whether entries for existing items are still being added
 * @param throughput {@link Throughput#NONE} for a local index
 */
public record IndexDefinition(
    String name,
    Kind kind,
    int space,
    KeySchema key,
    Projection projection,
    IndexStatus status,
    boolean backfilling,
    Throughput throughput) {
  /** A local index shares the table's partition key; a global index has its own. */
  public enum Kind {
    LOCAL,
    GLOBAL
  }

  public IndexDefinition {
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(kind, "kind");
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(projection, "projection");
    Objects.requireNonNull(status, "status");
    Objects.requireNonNull(throughput, "throughput");
  }

  /** Returns whether writes must update this index, which they do unless it is DELETING. */
  public boolean isMaintained() {
    return status != IndexStatus.DELETING;
  }

  public IndexDefinition with(IndexStatus newStatus, boolean newBackfilling) {
    return new IndexDefinition(
        name, kind, space, key, projection, newStatus, newBackfilling, throughput);
  }

  public IndexDefinition with(Throughput newThroughput) {
    return new IndexDefinition(
        name, kind, space, key, projection, status, backfilling, newThroughput);
  }
}
