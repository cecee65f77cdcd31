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
 * Tests that snapshots return keys in order even if the keys are longer than the indexed prefix.
 */
@Tag("PG-10")
@Tag("ci")
class LongKeySnapshotTest {
  /** This partition key and 22 bytes of a sort key exactly fill the indexed prefix. */
  private static final Bytes PARTITION = Bytes.utf8("m".repeat(1000));

  private final long seed = Long.getLong("stillpoint.seed", System.nanoTime());
  private final Random random = new Random(seed);

  /**
   * Returns short keys and two groups of long keys. Each group shares a prefix and includes the key
   * equal to it.
   */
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
  void returnsLongKeysInOrder() {
    StepListener smallPages =
        new StepListener() {
          @Override
          public int pageEntries() {
            return 7;
          }
        };
    try (TableFixture fixture = new TableFixture(smallPages, TestLayout.SHARED)) {
      StoredTable table = fixture.create("Cities");
      List<EntryKey> keys = keys();
      for (int space : List.of(Spaces.FIRST_INDEX, Spaces.ITEMS)) {
        fixture
            .storage()
            .load(
                table.at(),
                space,
                keys.stream().map(key -> new Entry(key, WriteId.fresh(), value())).toList(),
                TableFixture.defaultDeadline());
      }
      try (TableSnapshot snapshot = fixture.open("Cities")) {
        assertOrder(keys, TableFixture.drain(snapshot.entries(Spaces.FIRST_INDEX)));
        assertOrder(keys, TableFixture.drain(snapshot.items()));
      }
    }
  }

  private static Bytes value() {
    return Bytes.wrap(new byte[20]);
  }

  private void assertOrder(List<EntryKey> keys, List<Entry> read) {
    assertEquals(
        new ArrayList<>(new TreeSet<>(keys)),
        read.stream().map(Entry::key).toList(),
        "[PG-10/snapshot] long keys are in order, each once; replay with -Dstillpoint.seed="
            + seed);
  }
}
