package io.stillpoint.engine.read;

import io.stillpoint.engine.expression.Condition;
import io.stillpoint.engine.expression.Projection;
import io.stillpoint.engine.model.Select;
import io.stillpoint.engine.model.TableRef;
import io.stillpoint.format.item.AttributeValue;
import java.util.Map;

/**
 * The parameters that a query and a scan have in common.
 *
 * @param indexName null to read the table itself
 * @param select null for DynamoDB's default
 * @param filter null to return every evaluated item
 * @param projection null for all attributes
 * @param limit maximum number of items to evaluate, at least 1
 * @param startKey the key after which the page starts; null for the first page
 */
public record PageSpec(
    TableRef table,
    String indexName,
    boolean consistent,
    Select select,
    Condition filter,
    Projection projection,
    int limit,
    Map<String, AttributeValue> startKey) {}
