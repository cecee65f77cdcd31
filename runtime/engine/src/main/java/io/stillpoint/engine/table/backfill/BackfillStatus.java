package io.stillpoint.engine.table.backfill;

/**
 * The progress of an index backfill on this server.
 *
 * @param table the table name, or its ID before the first page
 * @param index the index name, or empty before the first page
 * @param items the number of items scanned since this server claimed the job
 * @param state {@code BACKFILLING}, {@code WAITING} for a slot or after a failure, or {@code
 *     ACTIVATING}
 * @param problem why the backfill waits, or empty
 */
public record BackfillStatus(
    String instance, String table, String index, long items, String state, String problem) {}
