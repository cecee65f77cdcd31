package io.stillpoint.engine.job;

import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.WriteNotices;
import java.time.Instant;
import java.util.List;

/**
 * What a {@link TableWatcher} has read from one instance.
 *
 * @param time precedes the reads
 * @param nanoTime the same moment by the monotonic clock
 * @param tables the copies that serve or are sealed
 * @param notices which tables are or were written to
 * @param gapless whether the previous survey was recent, in the same serving period and timeline,
 *     and by a clock that has not been set since. Otherwise any table may have work
 */
record Survey(
    String instance,
    Instant time,
    long nanoTime,
    List<LocatedTable> tables,
    WriteNotices.Activity notices,
    boolean gapless) {}
