package io.stillpoint.engine.deployment;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.VersionedKeyValueStore;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.storage.Deadline;
import java.util.List;
import java.util.Optional;

/**
 * The rows of a leased metadata store, in declared collections only. {@link VersionedKeyValueStore}
 * specifies the methods. Callers that need no lease or deadline of their own use {@link Metadata}.
 */
public final class Rows {
  private final VersionedKeyValueStore store;

  private Rows(VersionedKeyValueStore store) {
    this.store = store;
  }

  public static Rows of(CoordinationStore store) {
    return new Rows(store.keyValues());
  }

  public Optional<VersionedRow> get(MetadataCollection collection, String key, Deadline deadline) {
    return store.get(nameOf(collection), key, deadline);
  }

  public List<VersionedRow> list(
      MetadataCollection collection, String after, int limit, Deadline deadline) {
    return store.list(nameOf(collection), after, limit, deadline);
  }

  public VersionedRow create(
      MetadataCollection collection, String key, Bytes value, Deadline deadline) {
    return store.create(nameOf(collection), key, value, deadline);
  }

  public VersionedRow update(
      MetadataCollection collection, String key, long revision, Bytes value, Deadline deadline) {
    return store.update(nameOf(collection), key, revision, value, deadline);
  }

  public void delete(MetadataCollection collection, String key, long revision, Deadline deadline) {
    store.delete(nameOf(collection), key, revision, deadline);
  }

  private static String nameOf(MetadataCollection collection) {
    if (collection.kind() != MetadataCollection.Kind.ROWS) {
      throw new IllegalArgumentException(collection + " does not hold rows");
    }
    return collection.name();
  }
}
