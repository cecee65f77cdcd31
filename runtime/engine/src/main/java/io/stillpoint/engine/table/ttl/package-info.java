/** Deletes expired items in the background, with one job for each table that has TTL enabled. */
package io.stillpoint.engine.table.ttl;
