package io.stillpoint.engine.expression;

import io.stillpoint.format.item.AttributeValue;

/**
 * The key range that a Query reads.
 *
 * @param hash the value of the hash key
 * @param range the condition on the range key, or null to read the whole partition
 */
public record KeyCondition(AttributeValue hash, RangeCondition range) {}
