package io.stillpoint.engine.item.read;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.protocol.expression.Condition;
import io.stillpoint.protocol.expression.Projection;
import io.stillpoint.protocol.model.Select;
import io.stillpoint.protocol.model.TableRef;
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
