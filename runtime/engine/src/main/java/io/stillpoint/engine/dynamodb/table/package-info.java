/** Maps the requests and responses of DynamoDB's table and account operations (DDB-1). */
package io.stillpoint.engine.dynamodb.table;
