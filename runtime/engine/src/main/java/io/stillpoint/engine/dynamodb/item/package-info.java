/** Maps GetItem, PutItem, UpdateItem and DeleteItem requests and responses (DDB-2). */
package io.stillpoint.engine.dynamodb.item;
