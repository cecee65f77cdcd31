/** Maps TransactGetItems and TransactWriteItems requests and responses (DDB-4). */
package io.stillpoint.engine.dynamodb.transaction;
