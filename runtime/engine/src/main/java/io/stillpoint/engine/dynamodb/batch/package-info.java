/** Maps BatchGetItem and BatchWriteItem requests and responses (DDB-4). */
package io.stillpoint.engine.dynamodb.batch;
