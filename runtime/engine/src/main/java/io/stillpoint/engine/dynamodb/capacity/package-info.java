/** Computes and reports consumed capacity by DynamoDB's rules. Capacity is never enforced. */
package io.stillpoint.engine.dynamodb.capacity;
