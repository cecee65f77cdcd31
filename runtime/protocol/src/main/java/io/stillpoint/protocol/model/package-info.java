/**
 * Represents DynamoDB requests as immutable records. Each record's {@code from} method runs the
 * validation that needs no table definition. Expressions remain text here; the {@code expression}
 * package parses them. Legacy parameters are translated to its syntax trees.
 */
package io.stillpoint.protocol.model;
