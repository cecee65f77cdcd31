package io.stillpoint.postgres.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.WriteId;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Keys that PostgreSQL's index has only in part, and whose order it therefore does not know, come
 * in their order all the same.
 */
@Tag("PG-10")
class LongKeySnapshotTest {
  /** Its joined form, and 22 bytes of a sort key, are what the index has. */
  private static final Bytes PARTITION = Bytes.utf8("m".repeat(1000));

  private final long seed = Long.getLong("stillpoint.seed", System.nanoTime());
  private final Random random = new Random(seed);

  /** Short keys around two families that begin alike, each with one that the index has whole. */
  private List<EntryKey> keys() {
    List<EntryKey> keys = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      keys.add(new EntryKey(Bytes.utf8("a" + i), Bytes.EMPTY));
      keys.add(new EntryKey(Bytes.utf8("z" + i), Bytes.EMPTY));
    }
    for (String family : List.of("b", "c")) {
      Bytes shared = Bytes.utf8(family.repeat(22));
      keys.add(new EntryKey(PARTITION, shared));
      for (int i = 0; i < 20; i++) {
        byte[] rest = new byte[1 + random.nextInt(900)];
        random.nextBytes(rest);
        keys.add(new EntryKey(PARTITION, shared.concat(Bytes.wrap(rest))));
      }
    }
    return keys;
  }

  @Test
  void theyComeInTheirOrder() {
    StepListener smallPages =
        new StepListener() {
          @Override
          public int pageEntries() {
            return 7;
          }
        };
    try (Cities cities = new Cities(smallPages, TestLayout.SHARED)) {
      StoredTable table = cities.create("Cities");
      List<EntryKey> keys = keys();
      for (int space : List.of(Spaces.FIRST_INDEX, Spaces.ITEMS)) {
        cities
            .storage()
            .load(
                table.at(),
                space,
                keys.stream().map(key -> new Entry(key, WriteId.fresh(), value())).toList(),
                Cities.soon());
      }
      try (TableSnapshot snapshot = cities.open("Cities")) {
        requireOrder(keys, Cities.drain(snapshot.entries(Spaces.FIRST_INDEX)));
        requireOrder(keys, Cities.drain(snapshot.items()));
      }
    }
  }

  private static Bytes value() {
    return Bytes.wrap(new byte[20]);
  }

  private void requireOrder(List<EntryKey> keys, List<Entry> read) {
    assertEquals(
        new ArrayList<>(new TreeSet<>(keys)),
        read.stream().map(Entry::key).toList(),
        "[PG-10/snapshot] long keys are in order, each once; replay with -Dstillpoint.seed="
            + seed);
  }
}
