/** Maps the requests and responses of the DynamoDB Streams API (DDB-6). */
package io.stillpoint.engine.dynamodb.stream;
