/** Implements table snapshots as REPEATABLE READ transactions that are read in pages. */
package io.stillpoint.postgres.snapshot;
