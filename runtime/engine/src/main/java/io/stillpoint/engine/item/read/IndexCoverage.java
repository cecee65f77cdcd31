package io.stillpoint.engine.item.read;

import io.stillpoint.format.item.Strings;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.Projection;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.error.ServiceException;
import java.util.ArrayList;
import java.util.List;

/** Compares the attributes that a read names with those that an index stores. */
public record IndexCoverage(TableDefinition table, IndexDefinition index) {
  /** Returns the attributes that the index does not store, in order, as errors quote them. */
  public List<String> missing(Iterable<String> attributes) {
    if (index.projection().type() == Projection.Type.ALL) {
      return List.of();
    }
    List<String> missing = new ArrayList<>();
    for (String attribute : attributes) {
      if (!table.key().contains(attribute)
          && !index.key().contains(attribute)
          && !index.projection().nonKeyAttributes().contains(attribute)) {
        missing.add(Strings.abbreviate(attribute));
      }
    }
    return missing;
  }

  /** Rejects the attributes of a query's filter unless the index stores them. */
  public void checkFilter(Iterable<String> attributes) {
    List<String> missing = missing(attributes);
    if (!missing.isEmpty()) {
      throw ServiceException.invalidParameter(
          "Secondary index "
              + index.name()
              + " does not project one or more filter attributes: "
              + missing);
    }
  }

  /**
   * Returns whether a local index must fetch items from the table to return these attributes.
   *
   * @throws ServiceException VALIDATION if a global index would have to
   */
  public boolean checkProjection(Iterable<String> attributes) {
    List<String> missing = missing(attributes);
    if (!missing.isEmpty() && index.kind() == IndexDefinition.Kind.GLOBAL) {
      throw ServiceException.invalidParameter(
          "Global secondary index " + index.name() + " does not project " + missing);
    }
    return !missing.isEmpty();
  }
}
