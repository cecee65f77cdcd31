package io.stillpoint.engine.table.backfill;

import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.engine.job.transfer.TableData;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The index that one step of a backfill writes to, at the table revision that the step has read.
 *
 * @param storage leased for the step
 * @param derive returns an item's index entry, or null if the item is not indexed
 */
record BackfillTarget(
    TableData data, StorageEngine storage, int space, Function<Entry, @Nullable Entry> derive) {
  TableRevision at() {
    return data.copy().stored().at();
  }

  String instance() {
    return data.copy().instance();
  }
}
