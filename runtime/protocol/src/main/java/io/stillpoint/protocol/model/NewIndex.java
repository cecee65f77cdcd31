package io.stillpoint.protocol.model;

import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.format.table.Projection;
import io.stillpoint.format.table.Throughput;

/**
 * An index to be created by CreateTable or UpdateTable.
 *
 * @param throughput the requested capacity settings; an on-demand maximum of -1 means no limit
 */
public record NewIndex(
    String name,
    IndexDefinition.Kind kind,
    KeySchema key,
    Projection projection,
    Throughput throughput) {}
