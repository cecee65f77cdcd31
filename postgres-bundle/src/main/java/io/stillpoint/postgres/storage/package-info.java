/**
 * Implements the storage contract on PostgreSQL: reads, range scans, batches, key locks and bulk
 * loads.
 */
package io.stillpoint.postgres.storage;
