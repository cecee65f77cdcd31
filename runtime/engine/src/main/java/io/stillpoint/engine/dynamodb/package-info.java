/**
 * Maps the DynamoDB API onto the engine. An {@link Operation} parses a request into a {@link Call},
 * which invokes a typed executor and writes the result as JSON. The subpackages contain the
 * operations.
 */
package io.stillpoint.engine.dynamodb;
