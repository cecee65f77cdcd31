package io.stillpoint.tck.rocksdb;

import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.support.embedded.EmbeddedBackend;
import io.stillpoint.support.lifecycle.BackendInstance;
import io.stillpoint.tck.harness.BackendUnderTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Presents an instance of the RocksDB backend to the TCK. */
final class RocksInstance implements BackendUnderTest.Instance {
  private final BackendInstance instance;
  private volatile RocksStore store;

  RocksInstance(Path folder) throws IOException {
    // As RocksStore.BACKEND, but keeps the store for compactions.
    instance =
        EmbeddedBackend.durable("rocksdb", 4, (values, path) -> store = new RocksStore(path))
            .open(settings(folder));
  }

  void compact() throws IOException {
    try {
      var field = RocksStore.class.getDeclaredField("db");
      field.setAccessible(true);
      ((RocksDB) field.get(store)).compactRange();
    } catch (ReflectiveOperationException | RocksDBException e) {
      throw new IOException(e);
    }
  }

  static Map<String, String> settings(Path folder) {
    return Map.of("instance", "test", "path", folder.toString());
  }

  @Override
  public StorageEngine storage() {
    return instance.storage();
  }

  @Override
  public SnapshotEngine snapshots() {
    return instance.snapshots();
  }

  @Override
  public void close() {
    instance.close();
  }
}
