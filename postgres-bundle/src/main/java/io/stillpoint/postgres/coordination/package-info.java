/**
 * Implements the metadata store on PostgreSQL: versioned rows, intents, jobs, ownership and
 * publications.
 */
package io.stillpoint.postgres.coordination;
