package io.stillpoint.cassandra.storage;

import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.cassandra.catalog.Definitions;
import io.stillpoint.cassandra.catalog.TableRecord;
import io.stillpoint.cassandra.layout.RowKey;
import io.stillpoint.cassandra.layout.Space;
import io.stillpoint.support.concurrent.Lookups;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The tables of one call, at the revisions that the call expects. */
record Tables(List<TableRevision> revisions, Map<TableId, TableRecord> records) {
  static Tables resolve(Definitions definitions, List<TableRevision> revisions, Deadline deadline) {
    Map<TableId, TableRecord> records = new HashMap<>();
    revisions.forEach(
        revision -> records.put(revision.table(), definitions.resolve(revision, deadline)));
    return new Tables(revisions, records);
  }

  Space space(TableId table, int number) {
    return Lookups.require(records, table).space(number);
  }

  RowKey row(ReadKey key) {
    return space(key.table(), key.space()).row(key.key());
  }

  RowKey row(Change change) {
    return space(change.table(), change.space()).row(change.key());
  }
}
