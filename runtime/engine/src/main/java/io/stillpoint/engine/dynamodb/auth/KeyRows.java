package io.stillpoint.engine.dynamodb.auth;

import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.VersionedKeyValueStore;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.deployment.InstanceIdentities;
import io.stillpoint.engine.deployment.Metadata;
import java.util.ArrayList;
import java.util.List;

/** Reads and writes access keys in the metadata store. Fails as {@link Metadata} does. */
record KeyRows(Metadata metadata, InstanceIdentities identities) {
  static final String COLLECTION = "key";
  private static final int PAGE_SIZE = 1_000;

  List<VersionedRow> list(Deadline deadline) {
    List<VersionedRow> rows = new ArrayList<>();
    try (Lease<CoordinationStore> lease = metadata.lease()) {
      List<VersionedRow> page;
      do {
        String after = rows.isEmpty() ? "" : rows.get(rows.size() - 1).key();
        page = lease.service().keyValues().list(COLLECTION, after, PAGE_SIZE, deadline);
        rows.addAll(page);
      } while (page.size() == PAGE_SIZE);
    }
    if (!rows.isEmpty()) {
      identities.markUsed(metadata.home(), deadline);
    }
    return rows;
  }

  /** Writes a key if its row still has the key's revision. */
  void put(StoredKey key, Deadline deadline) {
    try (Lease<CoordinationStore> lease = metadata.lease()) {
      VersionedKeyValueStore store = lease.service().keyValues();
      if (key.revision() == 0) {
        store.create(COLLECTION, key.name(), key.encode(), deadline);
      } else {
        store.update(COLLECTION, key.name(), key.revision(), key.encode(), deadline);
      }
    }
  }
}
