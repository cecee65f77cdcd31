package io.stillpoint.engine.item.read;

import io.stillpoint.engine.catalog.index.IndexKeys;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.expression.Condition;
import io.stillpoint.protocol.expression.Projection;
import io.stillpoint.protocol.expression.Weighted;
import io.stillpoint.protocol.model.Select;
import org.jspecify.annotations.Nullable;

/**
 * Describes which items and attributes a query or scan returns.
 *
 * @param filter null to accept all items
 * @param projection null for all attributes
 * @param countOnly whether only the count is returned
 * @param fetchesItems whether items must be fetched from the table, because a local index lacks
 *     requested attributes
 */
record ResultSelection(
    @Nullable Condition filter,
    @Nullable Projection projection,
    boolean countOnly,
    boolean fetchesItems) {

  /**
   * Validates a selection against its source (API Reference, Query, Select).
   *
   * @param select null for the default: all attributes of a table, or the projected attributes of
   *     an index
   * @throws ServiceException VALIDATION if a global index lacks requested attributes, or a path
   *     descends into a key
   */
  static ResultSelection of(
      ReadSource source,
      @Nullable Select select,
      @Nullable Condition filter,
      @Nullable Projection projection) {
    boolean needsWholeItem = select == Select.ALL_ATTRIBUTES && !source.projectsAll();
    if (needsWholeItem && source.isGlobal()) {
      throw ServiceException.invalidParameter(
          "Select type ALL_ATTRIBUTES is not supported"
              + " for global secondary index "
              + source.requireIndex().name()
              + " because its projection type is not ALL");
    }
    if (projection != null) {
      IndexKeys.requireScalarKeys(source.table().definition(), projection.attributes());
    }
    if (filter != null) {
      IndexKeys.requireScalarKeys(source.table().definition(), filter.attributes());
    }
    boolean fetches = needsWholeItem;
    if (projection != null && source.isIndex()) {
      fetches |= source.coverage().checkProjection(projection.attributes().all());
    }
    return new ResultSelection(filter, projection, select == Select.COUNT, fetches);
  }

  long weight() {
    return Weighted.ofRead(filter, projection);
  }

  /** Returns whether entry values must be read. A plain count of a table needs only headers. */
  boolean needsValues(ReadSource source) {
    // LastEvaluatedKey includes the table's key, which an index entry stores in its value.
    return !countOnly || filter != null || fetchesItems || source.isIndex();
  }
}
