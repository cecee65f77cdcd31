package io.stillpoint.engine.access;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.codec.UnreadableRecordException;
import io.stillpoint.engine.deployment.KnownDatabases;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.deployment.MetadataCollection;
import io.stillpoint.engine.deployment.Rows;
import io.stillpoint.engine.deployment.masterkey.SecretsInUse;
import java.util.ArrayList;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Reads and writes access keys in the metadata store. Fails as {@link Metadata} does. */
@Component(service = {KeyRows.class, SecretsInUse.class})
public final class KeyRows implements SecretsInUse {
  static final MetadataCollection COLLECTION = MetadataCollection.KEYS;
  private static final int PAGE_SIZE = 1_000;

  private final Metadata metadata;
  private final KnownDatabases databases;

  @Activate
  public KeyRows(@Reference Metadata metadata, @Reference KnownDatabases databases) {
    this.metadata = metadata;
    this.databases = databases;
  }

  List<VersionedRow> list(Deadline deadline) {
    List<VersionedRow> rows = new ArrayList<>();
    try (Lease<CoordinationStore> lease = metadata.lease()) {
      List<VersionedRow> page;
      do {
        String after = rows.isEmpty() ? "" : rows.getLast().key();
        page = Rows.of(lease.service()).list(COLLECTION, after, PAGE_SIZE, deadline);
        rows.addAll(page);
      } while (page.size() == PAGE_SIZE);
    }
    if (!rows.isEmpty()) {
      databases.markUsed(metadata.home());
    }
    return rows;
  }

  /** Writes a key if its row still has the key's revision. */
  void put(StoredKey key, Deadline deadline) {
    try (Lease<CoordinationStore> lease = metadata.lease()) {
      Rows store = Rows.of(lease.service());
      if (key.revision() == 0) {
        store.create(COLLECTION, key.name(), key.encode(), deadline);
      } else {
        store.update(COLLECTION, key.name(), key.revision(), key.encode(), deadline);
      }
    }
  }

  /** Decodes the rows, and adds a problem for each one that is unreadable. */
  static List<StoredKey> decodeReadable(List<VersionedRow> stored, List<String> problems) {
    List<StoredKey> keys = new ArrayList<>();
    for (VersionedRow row : stored) {
      try {
        keys.add(StoredKey.decode(row));
      } catch (UnreadableRecordException e) {
        problems.add("Ignoring the key '" + row.key() + "': " + e.reason() + ".");
      }
    }
    return keys;
  }

  @Override
  public List<StoredKey> active(Deadline deadline) {
    return decodeReadable(list(deadline), new ArrayList<>()).stream()
        .filter(key -> !key.isRevoked())
        .toList();
  }

  @Override
  public void revoke(String name, Deadline deadline) {
    active(deadline).stream()
        .filter(key -> key.name().equals(name))
        .forEach(key -> put(key.withSecret(Bytes.EMPTY), deadline));
  }
}
