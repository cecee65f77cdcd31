/** Populates an index that was added to an existing table, as a resumable background job. */
package io.stillpoint.engine.table.backfill;
