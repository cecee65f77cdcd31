package io.stillpoint.protocol.partiql;

import io.stillpoint.protocol.expression.KeyConditions;
import io.stillpoint.protocol.expression.Syntax;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The disjoint key ranges that contain every item that a SELECT statement matches.
 *
 * @param ranges in result order; empty if the statement needs a scan
 * @param backward whether each range is read in descending sort key order
 * @param replacesScan whether the ranges stand for what DynamoDB scans, and charges as a scan
 */
public record SelectPlan(List<Range> ranges, boolean backward, boolean replacesScan) {
  /**
   * What one query reads.
   *
   * @param filter what the WHERE clause also requires of the items in the range; null if all match
   */
  public record Range(KeyConditions keys, @Nullable Syntax filter) {
    /** Returns the top-level attributes that the filter names. */
    public List<String> filterAttributes() {
      return filter == null ? List.of() : WhereClause.attributesOf(filter).distinct().toList();
    }
  }
}
