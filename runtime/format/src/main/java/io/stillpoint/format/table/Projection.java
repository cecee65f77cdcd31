package io.stillpoint.format.table;

import java.util.List;
import java.util.Objects;

/**
 * Selects the attributes that an index stores in addition to the table and index keys.
 *
 * @param nonKeyAttributes the names for {@link Type#INCLUDE}, in request order; otherwise empty
 */
public record Projection(Type type, List<String> nonKeyAttributes) {
  /** The projection types of the DynamoDB API. */
  public enum Type {
    ALL,
    KEYS_ONLY,
    INCLUDE
  }

  public Projection {
    Objects.requireNonNull(type, "type");
    nonKeyAttributes = List.copyOf(nonKeyAttributes);
  }
}
