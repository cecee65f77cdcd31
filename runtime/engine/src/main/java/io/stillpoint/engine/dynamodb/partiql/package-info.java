/** Maps ExecuteStatement, BatchExecuteStatement and ExecuteTransaction to the executors (DDB-7). */
package io.stillpoint.engine.dynamodb.partiql;
