package io.stillpoint.protocol.expression;

import io.stillpoint.format.item.AttributeValue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The key range that a Query reads.
 *
 * @param partition the value of each partition key attribute
 * @param sortPrefix the values of the sort key attributes that precede the last one with a
 *     condition
 * @param range the condition on that last attribute, or null to read the whole partition
 */
public record KeyCondition(
    List<AttributeValue> partition,
    List<AttributeValue> sortPrefix,
    @Nullable RangeCondition range) {}
