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
import io.stillpoint.support.concurrent.Stages;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the order and uniqueness of keys that differ only after the indexed prefix. */
@Tag("PG-10")
@Tag("ci")
class LongKeysTest {
  private final long seed = Long.getLong("stillpoint.seed", System.nanoTime());
  private final Random random = new Random(seed);
  private final TestTable fixture = new TestTable();

  @AfterEach
  void close() {
    fixture.close();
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
   * Returns incompressible keys, keys of zero bytes (which escaping doubles), and keys that share a
   * prefix.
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

  private List<EntryKey> scan(int space, KeyRange range, int pageSize) {
    List<EntryKey> scanned = new ArrayList<>();
    KeyRange remaining = range;
    while (true) {
      Page page =
          Stages.await(
              fixture
                  .storage()
                  .range(
                      new RangeRequest(
                          fixture.table.at(),
                          space,
                          remaining,
                          pageSize,
                          1 << 20,
                          Fetch.VALUES,
                          true),
                      TestTable.defaultDeadline()));
      page.entries().stream().map(Entry::key).forEach(scanned::add);
      if (!page.more()) {
        return scanned;
      }
      EntryKey last = scanned.get(scanned.size() - 1);
      remaining =
          remaining instanceof KeyRange.OfPartition part
              ? new KeyRange.OfPartition(
                  part.partition(),
                  part.backwards()
                      ? part.sorts().before(last.sort())
                      : part.sorts().after(last.sort()),
                  part.backwards())
              : new KeyRange.OfSpace(last.next(), null);
    }
  }

  private void assertOrder(int space) {
    List<EntryKey> keys = keys();
    for (EntryKey key : keys) {
      assertInstanceOf(
          CommitOutcome.Applied.class,
          fixture.commit(
              Change.put(
                  fixture.table.id(), space, key, Expectation.absent(), Bytes.utf8("value"))),
          "[PG-10/unique] distinct keys do not collide; replay with -Dstillpoint.seed=" + seed);
    }
    String replay = "[PG-10/order] keys are in order; replay with -Dstillpoint.seed=" + seed;
    TreeSet<EntryKey> sorted = new TreeSet<>(keys);
    assertEquals(new ArrayList<>(sorted), scan(space, new KeyRange.OfSpace(null, null), 7), replay);
    for (EntryKey key : keys) {
      List<EntryKey> partition =
          new ArrayList<>(
              sorted.stream().filter(k -> k.partition().equals(key.partition())).toList());
      SortRange all = SortRange.ALL;
      assertEquals(
          partition, scan(space, new KeyRange.OfPartition(key.partition(), all, false), 3), replay);
      Collections.reverse(partition);
      assertEquals(
          partition, scan(space, new KeyRange.OfPartition(key.partition(), all, true), 3), replay);
    }
  }

  @Test
  void ordersLongItemKeys() {
    assertOrder(Spaces.ITEMS);
  }

  @Test
  void ordersLongIndexKeys() {
    assertOrder(Spaces.FIRST_INDEX);
  }

  @Test
  void ordersLongKeysInSharedRelation() {
    assertOrder(Spaces.TOKENS);
  }
}
