/** Counts requests, capacity and throttles by table, account, access key and partition key. */
package io.stillpoint.engine.dynamodb.usage;
