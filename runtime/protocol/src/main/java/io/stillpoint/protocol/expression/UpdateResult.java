package io.stillpoint.protocol.expression;

import io.stillpoint.format.item.AttributeValue;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The result of applying an UpdateExpression to an item.
 *
 * @param item the attributes that the update was given, as updated; null if the item did not exist
 *     and the expression has only REMOVE and DELETE actions
 * @param updatedOld the old item projected onto the updated paths, for ReturnValues UPDATED_OLD; if
 *     empty, the response omits Attributes
 * @param updatedNew the new item projected onto the same paths, for UPDATED_NEW. As in DynamoDB, a
 *     list index selects the element now at that position, even if the update shifted the list
 */
public record UpdateResult(
    @Nullable Map<String, AttributeValue> item,
    Map<String, AttributeValue> updatedOld,
    Map<String, AttributeValue> updatedNew) {}
