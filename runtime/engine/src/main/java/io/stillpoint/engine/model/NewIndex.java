package io.stillpoint.engine.model;

import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.format.table.Projection;
import io.stillpoint.format.table.Throughput;

/**
 * An index to be created by CreateTable or UpdateTable.
 *
 * @param throughput {@link Throughput#NONE} for a local index, or if absent
 * @param onDemandThroughput null if absent
 * @param warmThroughput null if absent
 */
public record NewIndex(
    String name,
    IndexDefinition.Kind kind,
    KeySchema key,
    Projection projection,
    Throughput throughput,
    OnDemandThroughput onDemandThroughput,
    WarmThroughput warmThroughput) {}
