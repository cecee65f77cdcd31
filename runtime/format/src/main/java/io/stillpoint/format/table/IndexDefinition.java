package io.stillpoint.format.table;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The definition of a secondary index or a vector index.
 *
 * @param space the space that holds the index entries; a table never reuses a space number
 * @param key for a vector index, its HASH element or {@link KeySchema#NONE}
 * @param backfilling whether entries for existing items are still being added
 * @param throughput {@link Throughput#NONE} unless the index is global
 * @param vector null unless the kind is {@link Kind#VECTOR}
 */
public record IndexDefinition(
    String name,
    Kind kind,
    int space,
    KeySchema key,
    Projection projection,
    IndexStatus status,
    boolean backfilling,
    Throughput throughput,
    @Nullable VectorSchema vector) {
  /**
   * A local index shares the table's partition key; a global index has its own. Only SearchVectors
   * reads a vector index.
   */
  public enum Kind {
    LOCAL,
    GLOBAL,
    VECTOR
  }

  public IndexDefinition {
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(kind, "kind");
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(projection, "projection");
    Objects.requireNonNull(status, "status");
    Objects.requireNonNull(throughput, "throughput");
  }

  /** Defines a local or global index. */
  public IndexDefinition(
      String name,
      Kind kind,
      int space,
      KeySchema key,
      Projection projection,
      IndexStatus status,
      boolean backfilling,
      Throughput throughput) {
    this(name, kind, space, key, projection, status, backfilling, throughput, null);
  }

  /** Returns the attributes whose types the index declares: its key or its search schema. */
  public List<KeyAttribute> attributes() {
    return vector == null ? key.attributes() : vector.searchSchema();
  }

  /** Returns whether writes must update this index, which they do unless it is DELETING. */
  public boolean isMaintained() {
    return status != IndexStatus.DELETING;
  }

  /**
   * Returns whether the index is being created and its backfill has not begun. DynamoDB calls this
   * the resource allocation phase.
   */
  public boolean isAllocating() {
    return status == IndexStatus.CREATING && !backfilling;
  }

  public IndexDefinition with(IndexStatus newStatus, boolean newBackfilling) {
    return new IndexDefinition(
        name, kind, space, key, projection, newStatus, newBackfilling, throughput, vector);
  }

  public IndexDefinition with(Throughput newThroughput) {
    return new IndexDefinition(
        name, kind, space, key, projection, status, backfilling, newThroughput, vector);
  }
}
