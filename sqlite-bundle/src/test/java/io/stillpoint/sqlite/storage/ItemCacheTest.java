package io.stillpoint.sqlite.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.sqlite.SqliteFixture;
import io.stillpoint.sqlite.storage.EntryRing.CacheKey;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the cache returns only current, committed entries. */
@Tag("DDB-11")
class ItemCacheTest {
  private static final CacheKey KEY = CacheKey.of(1, SqliteFixture.key("a"));
  private static final List<CacheKey> KEYS = List.of(KEY);

  private final ItemCache cache = new ItemCache(256 << 10);
  private final Entry older = new Entry(KEY.entryKey(), WriteId.fresh(), Bytes.utf8("older"));
  private final Entry newer = new Entry(KEY.entryKey(), WriteId.fresh(), Bytes.utf8("newer"));

  @Test
  void hidesKeyUntilItsWriteCommits() {
    cache.fill(KEYS, List.of(older), cache.stamp());
    assertEquals(List.of(older), cache.getAll(KEYS));
    cache.recordWrite(KEY, newer);
    assertNull(cache.getAll(KEYS), "[DDB-11/cache-during-commit]");
    cache.transactionCommitted();
    assertEquals(List.of(newer), cache.getAll(KEYS));
  }

  @Test
  void ignoresReadThatOverlappedWrite() {
    long beforeWrite = cache.stamp();
    cache.recordWrite(KEY, newer);
    long duringWrite = cache.stamp();
    cache.fill(KEYS, List.of(older), duringWrite);
    cache.transactionCommitted();
    cache.fill(KEYS, List.of(older), beforeWrite);
    cache.fill(KEYS, List.of(older), duringWrite);
    assertNull(cache.getAll(KEYS), "[DDB-11/cache-late-fill]");
  }

  @Test
  void discardsRolledBackWrites() {
    cache.fill(KEYS, List.of(older), cache.stamp());
    cache.recordWrite(KEY, newer);
    cache.transactionRolledBack();
    assertNull(cache.getAll(KEYS));

    cache.fill(KEYS, List.of(older), cache.stamp());
    cache.recordWrite(KEY, newer);
    cache.operationUndone(null);
    cache.transactionCommitted();
    assertNull(cache.getAll(KEYS), "[DDB-11/cache-undone]");
  }

  @Test
  void matchesModelAcrossEvictionsAndResizes() {
    long seed = Long.getLong("stillpoint.seed", System.nanoTime());
    Random random = new Random(seed);
    Map<CacheKey, Entry> stored = new HashMap<>();
    int hits = 0;
    for (int i = 0; i < 30_000; i++) {
      CacheKey key = CacheKey.of(random.nextInt(2), SqliteFixture.key("k" + random.nextInt(500)));
      List<Entry> expected = Collections.singletonList(stored.get(key));
      List<Entry> cached = cache.getAll(List.of(key));
      if (cached == null) {
        cache.fill(List.of(key), expected, cache.stamp());
      } else {
        assertEquals(expected, cached, "seed " + seed);
        hits++;
      }
      for (int writes = random.nextInt(3); writes > 0; writes--) {
        byte[] value = new byte[random.nextInt(random.nextInt(100) == 0 ? 30_000 : 600)];
        random.nextBytes(value);
        Entry entry = new Entry(key.entryKey(), WriteId.fresh(), Bytes.wrap(value));
        stored.put(key, random.nextInt(10) == 0 ? null : entry);
        cache.recordWrite(key, stored.get(key));
      }
      cache.transactionCommitted();
    }
    assertTrue(hits > 1_000, hits + " hits with seed " + seed);
  }
}
