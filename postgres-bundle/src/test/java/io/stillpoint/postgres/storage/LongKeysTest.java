package io.stillpoint.postgres.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.api.storage.Spaces;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Keys that are longer than what a b-tree holds, and that differ only where it does not look. */
@Tag("PG-10")
class LongKeysTest {
  private final long seed = Long.getLong("stillpoint.seed", System.nanoTime());
  private final Random random = new Random(seed);
  private final TestTable test = new TestTable();

  @AfterEach
  void close() {
    test.close();
  }

  private Bytes random(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return Bytes.wrap(bytes);
  }

  private static Bytes filled(int length, int octet, int last) {
    byte[] bytes = new byte[length];
    Arrays.fill(bytes, (byte) octet);
    bytes[length - 1] = (byte) last;
    return Bytes.wrap(bytes);
  }

  /**
   * Incompressible keys, zeros (which are stored doubled), and families that share their prefix.
   */
  private List<EntryKey> keys() {
    List<EntryKey> keys = new ArrayList<>();
    Bytes family = random(1500);
    for (int i = 0; i < 12; i++) {
      keys.add(new EntryKey(random(2048), random(1024)));
      keys.add(new EntryKey(family, random(1 + random.nextInt(1024))));
      keys.add(new EntryKey(filled(2048, 0, i), filled(1024, 0, i)));
      keys.add(new EntryKey(filled(1000 + i, 'x', 'y'), filled(24, 'z', i)));
      keys.add(new EntryKey(family, filled(10, 0, i)));
    }
    Collections.shuffle(keys, random);
    return keys;
  }

  private List<EntryKey> walk(int space, KeyRange range, int most) {
    List<EntryKey> walked = new ArrayList<>();
    KeyRange left = range;
    while (true) {
      Page page =
          test.storage()
              .range(
                  new RangeRequest(test.table.at(), space, left, most, 1 << 20, Fetch.KEYS, true),
                  TestTable.soon());
      page.entries().stream().map(Entry::key).forEach(walked::add);
      if (!page.more()) {
        return walked;
      }
      EntryKey last = walked.get(walked.size() - 1);
      left =
          left instanceof KeyRange.OfPartition part
              ? new KeyRange.OfPartition(
                  part.partition(),
                  part.backwards()
                      ? part.sorts().before(last.sort())
                      : part.sorts().after(last.sort()),
                  part.backwards())
              : new KeyRange.OfSpace(last.next(), null);
    }
  }

  private void requireOrder(int space) {
    List<EntryKey> keys = keys();
    for (EntryKey key : keys) {
      assertInstanceOf(
          CommitOutcome.Applied.class,
          test.commit(
              Change.put(test.table.id(), space, key, Expectation.absent(), Bytes.utf8("value"))),
          "[PG-10/unique] every key is one of its own; replay with -Dstillpoint.seed=" + seed);
    }
    String replay = "[PG-10/order] keys are in order; replay with -Dstillpoint.seed=" + seed;
    TreeSet<EntryKey> sorted = new TreeSet<>(keys);
    assertEquals(new ArrayList<>(sorted), walk(space, new KeyRange.OfSpace(null, null), 7), replay);
    for (EntryKey key : keys) {
      List<EntryKey> partition =
          new ArrayList<>(
              sorted.stream().filter(k -> k.partition().equals(key.partition())).toList());
      SortRange all = SortRange.ALL;
      assertEquals(
          partition, walk(space, new KeyRange.OfPartition(key.partition(), all, false), 3), replay);
      Collections.reverse(partition);
      assertEquals(
          partition, walk(space, new KeyRange.OfPartition(key.partition(), all, true), 3), replay);
    }
  }

  @Test
  void itemsAreInOrder() {
    requireOrder(Spaces.ITEMS);
  }

  @Test
  void indexEntriesAreInOrder() {
    requireOrder(Spaces.FIRST_INDEX);
  }

  @Test
  void entriesOfSmallSpacesAreInOrder() {
    requireOrder(Spaces.TOKENS);
  }
}
