package io.stillpoint.engine.catalog;

import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;

/** Computes the effect of one API operation on a table's definition. */
@FunctionalInterface
public interface UpdateRule {
  /**
   * Returns the next definition. Has no side effects, and may run again, even on another server.
   *
   * @param table the table in any status
   * @throws ServiceException if the request is invalid for the table
   */
  TableDefinition apply(TableInfo table, Json.Obj request);
}
