/** Presents a table's change log as the shards of DynamoDB streams. */
package io.stillpoint.engine.changelog.stream;
