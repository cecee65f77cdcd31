package io.stillpoint.server.metadata;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.VersionedKeyValueStore;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Deadline;
import java.util.List;
import java.util.Optional;

/**
 * Implements compare-and-set rows (COORD-1), with a partition for each collection. An update adds
 * one to the row's revision. A delete raises the collection's <em>floor</em> to the row's revision,
 * and a new row starts above the floor, so a key never has the same revision twice.
 */
record GenericRows(MetadataTable table, Membership membership) implements VersionedKeyValueStore {
  /** Begins the sort key of each row. That of the floor is empty. */
  private static final Bytes ROW = Bytes.utf8("/");

  static Key key(String collection, String key) {
    return new Key(Key.Kind.ROWS, collection, ROW.concat(Bytes.utf8(key)));
  }

  @Override
  public Optional<VersionedRow> get(String collection, String key, Deadline deadline) {
    Key row = key(collection, key);
    return table.transact(deadline, transaction -> transaction.get(row)).map(v -> decode(row, v));
  }

  @Override
  public List<VersionedRow> list(String collection, String after, int limit, Deadline deadline) {
    Key first = new Key(Key.Kind.ROWS, collection, key(collection, after).sort().next());
    return table.transact(deadline, transaction -> transaction.scan(first, limit)).stream()
        .map(stored -> decode(stored.key(), stored.value()))
        .toList();
  }

  @Override
  public VersionedRow create(String collection, String key, Bytes value, Deadline deadline) {
    return membership.change(
        deadline,
        transaction -> {
          transaction.prefetch(List.of(key(collection, key), floorKey(collection)));
          long current = revision(transaction, key(collection, key));
          if (current != 0) {
            throw stale(collection, key, current);
          }
          long floor = revision(transaction, floorKey(collection));
          return put(
              transaction, new VersionedRow(collection, key, above(transaction, floor), value));
        });
  }

  @Override
  public VersionedRow update(
      String collection, String key, long expectedRevision, Bytes value, Deadline deadline) {
    return membership.change(
        deadline,
        transaction -> {
          requireRevision(transaction, collection, key, expectedRevision);
          long revision = above(transaction, expectedRevision);
          return put(transaction, new VersionedRow(collection, key, revision, value));
        });
  }

  @Override
  public void delete(String collection, String key, long expectedRevision, Deadline deadline) {
    membership.change(
        deadline,
        transaction -> {
          transaction.prefetch(List.of(key(collection, key), floorKey(collection)));
          requireRevision(transaction, collection, key, expectedRevision);
          long floor = Math.max(expectedRevision, revision(transaction, floorKey(collection)));
          transaction.put(floorKey(collection), new Encoder().number(floor).finish());
          transaction.delete(key(collection, key));
          return floor;
        });
  }

  private static long above(Transaction transaction, long revision) {
    return 1 + Math.max(revision, transaction.header().revisionFloor());
  }

  private static void requireRevision(
      Transaction transaction, String collection, String key, long expected) {
    long current = revision(transaction, key(collection, key));
    if (current != expected || current == 0) {
      throw stale(collection, key, current);
    }
  }

  private static StaleRevisionException stale(String collection, String key, long current) {
    return new StaleRevisionException(
        collection + "/" + key + " is at revision " + current, current);
  }

  /** Returns the revision of a row or a floor, or 0 if there is none. */
  static long revision(Transaction transaction, Key key) {
    return transaction.get(key).map(GenericRows::revision).orElse(0L);
  }

  static long revision(Bytes rowOrFloor) {
    return new Decoder(rowOrFloor).number();
  }

  private static Key floorKey(String collection) {
    return new Key(Key.Kind.ROWS, collection);
  }

  static VersionedRow put(Transaction transaction, VersionedRow row) {
    Bytes value = new Encoder().number(row.revision()).bytes(row.value()).finish();
    transaction.put(key(row.collection(), row.key()), value);
    return row;
  }

  static VersionedRow decode(Key key, Bytes stored) {
    Decoder in = new Decoder(stored);
    String name = key.sort().slice(ROW.length(), key.sort().length()).utf8();
    return new VersionedRow(key.name(), name, in.number(), in.bytes());
  }
}
