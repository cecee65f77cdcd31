/** Copies a live table from another DynamoDB endpoint; see docs/internals/migration.md. */
package io.stillpoint.migration;
