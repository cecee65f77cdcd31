package io.stillpoint.engine.job;

import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.catalog.LocatedTable;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/**
 * What a {@link TableWatcher} has read from one instance.
 *
 * @param time precedes the reads
 * @param nanoTime the same moment by the monotonic clock
 * @param tables the copies that serve or are sealed
 * @param written the tables that have a write notice
 * @param gapless whether the previous survey was recent, on the same timeline, and by a clock that
 *     has not been set since. Otherwise any table may have work
 */
record Survey(
    String instance,
    Instant time,
    long nanoTime,
    List<LocatedTable> tables,
    Set<TableId> written,
    boolean gapless) {}
