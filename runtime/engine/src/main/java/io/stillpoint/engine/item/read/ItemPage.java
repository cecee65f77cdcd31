package io.stillpoint.engine.item.read;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.TableDefinition;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One page of a query or scan.
 *
 * @param items the items that passed the filter; null if only a count was requested
 * @param count the number of items that passed the filter
 * @param scannedCount the number of items evaluated
 * @param lastKey the start key of the next page, or null at the end. As in DynamoDB, a full page
 *     has one even if no item follows, except in a query of a table without a sort key
 * @param table the table as it was defined when the page was read
 * @param index the index that was read, or null for the table
 * @param scannedBytes the DynamoDB size of the evaluated entries of that table or index
 * @param chargedBytes how much of the 1 MB limit the evaluated entries took
 * @param fetchedSizes the DynamoDB size of each item fetched from the table for a local index
 */
public record ItemPage(
    @Nullable List<ReadItem> items,
    int count,
    int scannedCount,
    @Nullable Map<String, AttributeValue> lastKey,
    TableDefinition table,
    @Nullable IndexDefinition index,
    long scannedBytes,
    long chargedBytes,
    List<Long> fetchedSizes) {}
