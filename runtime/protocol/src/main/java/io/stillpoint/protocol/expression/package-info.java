/**
 * Implements DynamoDB's expression language: conditions, filters, key conditions, updates and
 * projections (Developer Guide, "Using expressions in DynamoDB"; DDB-2, DDB-3, DDB-9).
 *
 * <p>{@link ExpressionCache} parses an expression into a {@link Syntax} tree that still contains
 * {@code #name} and {@code :value} placeholders. Binding the tree to a request's {@link
 * Placeholders} produces an immutable {@link Condition}, {@link UpdateProgram}, {@link Projection}
 * or {@link KeyConditionExpression}.
 *
 * <p>Invalid expressions raise a {@link io.stillpoint.protocol.error.ServiceException} with
 * DynamoDB's message. Undocumented messages come from DynamoDB responses recorded by dynalite,
 * ScyllaDB Alternator and dynamodb-conformance.
 */
package io.stillpoint.protocol.expression;
