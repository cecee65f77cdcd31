/** Maps Query and Scan requests and responses (DDB-3). */
package io.stillpoint.engine.dynamodb.query;
