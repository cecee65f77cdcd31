/**
 * Parses DynamoDB's subset of PartiQL (Developer Guide, "PartiQL - a SQL-compatible query language
 * for Amazon DynamoDB") into the syntax trees of the expression package, and finds the key ranges
 * that a WHERE clause selects.
 *
 * <p>Invalid statements raise a ValidationException. Its message is DynamoDB's where the ExtendDB,
 * dynoxide or dynamodb-conformance projects have recorded one.
 */
package io.stillpoint.protocol.partiql;
