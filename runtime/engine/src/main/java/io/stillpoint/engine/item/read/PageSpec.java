package io.stillpoint.engine.item.read;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.expression.Condition;
import io.stillpoint.protocol.expression.Projection;
import io.stillpoint.protocol.model.Select;
import io.stillpoint.protocol.model.TableRef;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The parameters that a query and a scan have in common.
 *
 * @param indexName null to read the table itself
 * @param select null for DynamoDB's default
 * @param filter null to return every evaluated item
 * @param requiresProjectedFilter whether a query of an index rejects a filter on attributes that
 *     the index does not project. A scan never does
 * @param projection null for all attributes
 * @param limit maximum number of items to evaluate, at least 1
 * @param startKey the key after which the page starts; null for the first page
 */
public record PageSpec(
    TableRef table,
    @Nullable String indexName,
    boolean consistent,
    @Nullable Select select,
    @Nullable Condition filter,
    boolean requiresProjectedFilter,
    @Nullable Projection projection,
    int limit,
    @Nullable Map<String, AttributeValue> startKey) {
  /**
   * Returns the key of the table or index that a query reads.
   *
   * @throws ServiceException VALIDATION if the index cannot be queried
   */
  public KeySchema queriedKey(TableDefinition definition) {
    return indexName == null
        ? definition.key()
        : ReadSource.readableIndex(definition, indexName, consistent, "Query").key();
  }
}
