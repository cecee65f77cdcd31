package io.stillpoint.tck.rocksdb;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.support.embedded.EmbeddedBackend;
import io.stillpoint.support.embedded.OrderedStore;
import io.stillpoint.support.lifecycle.TemporaryFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiPredicate;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** A store as a vendor would write it on RocksDB, into which mutants plant typical defects. */
final class RocksStore implements OrderedStore {
  static final EmbeddedBackend BACKEND =
      EmbeddedBackend.durable("rocksdb", 4, (values, folder) -> new RocksStore(folder));

  private static boolean loaded;

  private final RocksDB db;
  private final WriteOptions synced;

  RocksStore(Path folder) throws IOException, RocksDBException {
    loadLibrary();
    try (Options options = new Options().setCreateIfMissing(true)) {
      db = RocksDB.open(options, folder.toString());
    }
    synced = new WriteOptions().setSync(true);
  }

  private static synchronized void loadLibrary() throws IOException {
    if (!loaded) {
      Path folder = TemporaryFiles.createFolder(RocksStore.class);
      folder.toFile().deleteOnExit();
      NativeLibraryLoader.getInstance().loadLibrary(folder.toString());
      loaded = true;
    }
  }

  @Override
  public void write(List<Write> writes) throws RocksDBException {
    try (WriteBatch batch = new WriteBatch()) {
      for (Write write : writes) {
        if (write.value() == null) {
          batch.delete(write.key().array());
        } else {
          batch.put(write.key().array(), write.value().array());
        }
      }
      db.write(synced, batch);
    }
  }

  @Override
  public Snapshot snapshot() {
    org.rocksdb.Snapshot instant = db.getSnapshot();
    ReadOptions view = new ReadOptions().setSnapshot(instant);
    return new Snapshot() {
      @Override
      public Bytes get(Bytes key) throws RocksDBException {
        byte[] value = db.get(view, key.array());
        return value == null ? null : Bytes.wrap(value);
      }

      @Override
      public void range(Bytes from, Bytes to, boolean backwards, BiPredicate<Bytes, Bytes> visitor)
          throws RocksDBException {
        try (Slice lower = new Slice(from.array());
            Slice upper = new Slice(to.array());
            ReadOptions bounded =
                new ReadOptions(view).setIterateLowerBound(lower).setIterateUpperBound(upper);
            RocksIterator cursor = db.newIterator(bounded)) {
          Runnable start = backwards ? cursor::seekToLast : cursor::seekToFirst;
          Runnable step = backwards ? cursor::prev : cursor::next;
          start.run();
          while (cursor.isValid()
              && visitor.test(Bytes.wrap(cursor.key()), Bytes.wrap(cursor.value()))) {
            step.run();
          }
          // An iterator that has failed looks like one that has reached the end.
          cursor.status();
        }
      }

      @Override
      public void close() {
        view.close();
        db.releaseSnapshot(instant);
      }
    };
  }

  @Override
  public void close() {
    db.close();
    synced.close();
  }
}
