package io.stillpoint.sqlite.storage;

import static io.stillpoint.sqlite.SqliteFixture.inSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.sqlite.Settings;
import io.stillpoint.sqlite.SqliteFixture;
import io.stillpoint.support.concurrent.Stages;
import java.nio.file.Path;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.sqlite.jdbc4.JDBC4Connection;

/** Compares random range reads with a sorted map of the same entries. */
@Tag("DDB-8")
class RangeTest {
  private static final long SEED = Long.getLong("stillpoint.seed", System.nanoTime());
  private static final int[] SPACES = {0, 2, 3};

  @TempDir Path folder;
  private final Random random = new Random(SEED);
  private final List<TreeMap<EntryKey, Entry>> model = new ArrayList<>();
  private SqliteFixture started;
  private StorageEngine storage;
  private StoredTable table;

  @BeforeEach
  void fill() {
    System.out.println("RangeTest -Dstillpoint.seed=" + SEED);
    started = SqliteFixture.serving(Settings.file("t", folder.resolve("t.db")));
    storage = started.storage();
    table = started.table("a");
    for (int space : SPACES) {
      TreeMap<EntryKey, Entry> entries = new TreeMap<>();
      for (int i = 0; i < 300; i++) {
        EntryKey key = new EntryKey(part(1), part(0));
        entries.put(
            key, new Entry(key, WriteId.fresh(), SqliteFixture.value(key, random.nextInt(2000))));
      }
      storage.load(table.at(), space, List.copyOf(entries.values()), inSeconds(30));
      model.add(entries);
    }
  }

  @AfterEach
  void close() {
    started.close();
  }

  /**
   * Returns a short key from a small alphabet, so that shared prefixes, 0x00 and 0xFF are common.
   */
  private Bytes part(int minLength) {
    byte[] bytes = new byte[minLength + random.nextInt(4)];
    byte[] alphabet = {0, 1, 'a', (byte) 0xFE, (byte) 0xFF};
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = alphabet[random.nextInt(alphabet.length)];
    }
    return Bytes.wrap(bytes);
  }

  @Test
  void readsPartitionInBothDirections() {
    for (int i = 0; i < 300; i++) {
      int spaceIndex = random.nextInt(SPACES.length);
      Bytes partition = part(1);
      SortRange sorts = new SortRange(part(0), random.nextBoolean() ? null : part(0));
      boolean backwards = random.nextBoolean();
      List<Entry> expected =
          model.get(spaceIndex).values().stream()
              .filter(e -> e.key().partition().equals(partition) && sorts.contains(e.key().sort()))
              .collect(Collectors.toCollection(ArrayList::new));
      if (backwards) {
        Collections.reverse(expected);
      }
      check(spaceIndex, new KeyRange.OfPartition(partition, sorts, backwards), expected);
    }
  }

  @Test
  void scansSpaceFromAnyKey() {
    for (int i = 0; i < 100; i++) {
      int spaceIndex = random.nextInt(SPACES.length);
      EntryKey from = random.nextInt(5) == 0 ? null : new EntryKey(part(1), part(0));
      List<Entry> expected =
          from == null
              ? List.copyOf(model.get(spaceIndex).values())
              : List.copyOf(model.get(spaceIndex).tailMap(from, true).values());
      check(spaceIndex, new KeyRange.OfSpace(from, null), expected);
    }
  }

  @Test
  void segmentsCoverSpaceExactlyOnce() {
    for (int total : new int[] {1, 2, 3, 7, 1000}) {
      List<Entry> all = new ArrayList<>();
      for (int number = 0; number < total; number++) {
        KeyRange.Segment segment = new KeyRange.Segment(number, total);
        Page page = page(0, new KeyRange.OfSpace(null, segment), 10_000, 1L << 40, Fetch.VALUES);
        page.entries()
            .forEach(
                e -> assertTrue(segment.contains(EntryHeader.segmentHash(e.key().partition()))));
        all.addAll(page.entries());
      }
      assertEquals(
          List.copyOf(model.get(0).values()),
          all.stream().sorted((a, b) -> a.key().compareTo(b.key())).toList());
    }
  }

  @Test
  void buildsSegmentIndexOnDemandResumesItAndDropsItWithTable() throws SQLException {
    KeyRange.Segment segment = new KeyRange.Segment(2, 5);
    KeyRange range = new KeyRange.OfSpace(null, segment);
    List<Entry> expected =
        model.get(0).values().stream().filter(e -> segment.contains(e.key())).toList();
    String indexes = "SELECT count(*) FROM sqlite_schema WHERE name LIKE 'segments%'";
    page(0, new KeyRange.OfSpace(null, new KeyRange.Segment(0, 4)), 1, 1, Fetch.KEYS);
    assertEquals(0, queryWhileClosed(indexes));
    check(0, range, expected);
    // Leave the state of a build that was interrupted at its start.
    queryWhileClosed(
        "DELETE FROM segments_i1", "INSERT INTO segments_i1 VALUES (0, x'', NULL)", indexes);
    check(0, range, expected);
    EntryKey key = expected.get(0).key();
    SqliteFixture.commit(
        storage,
        new Batch(
            WriteId.fresh(),
            List.of(table.at()),
            List.of(Change.delete(table.id(), 0, key, Expectation.any()))),
        inSeconds(10));
    assertEquals(model.get(0).size() - 1, queryWhileClosed("SELECT count(*) FROM segments_i1"));
    storage.delete(table.at(), inSeconds(10));
    assertEquals(0, queryWhileClosed(indexes));
  }

  /** Runs statements on the file, and returns the number that the last one selects. */
  private long queryWhileClosed(String... statements) throws SQLException {
    started.close();
    Path file = folder.resolve("t.db");
    try (JDBC4Connection connection =
            new JDBC4Connection("jdbc:sqlite:" + file, file.toString(), new Properties());
        Statement statement = connection.createStatement()) {
      for (String sql : statements) {
        statement.execute(sql);
      }
      return statement.getResultSet().getLong(1);
    } finally {
      started = SqliteFixture.serving(Settings.file("t", file));
      storage = started.storage();
    }
  }

  @Test
  void byteLimitedPageHasAtLeastOneEntry() {
    KeyRange all = new KeyRange.OfSpace(null, null);
    Page one = page(0, all, 1000, 1, Fetch.VALUES);
    assertEquals(1, one.entries().size());
    assertTrue(one.more());
    Page some = page(0, all, 1000, 5000, Fetch.VALUES);
    long bytes = 0;
    for (Entry entry : some.entries().subList(0, some.entries().size() - 1)) {
      bytes += size(entry);
    }
    assertTrue(bytes < 5000);
    assertTrue(bytes + size(some.entries().get(some.entries().size() - 1)) >= 5000);
  }

  private static long size(Entry entry) {
    return (long) entry.key().partition().length()
        + entry.key().sort().length()
        + entry.value().length();
  }

  private void check(int spaceIndex, KeyRange range, List<Entry> expected) {
    Page whole = page(spaceIndex, range, 100_000, 1L << 40, Fetch.VALUES);
    assertEquals(expected, whole.entries());
    assertEquals(false, whole.more());
    int limit = 1 + random.nextInt(expected.size() + 2);
    Page part = page(spaceIndex, range, limit, 1L << 40, Fetch.VALUES);
    assertEquals(expected.subList(0, Math.min(limit, expected.size())), part.entries());
    assertEquals(expected.size() > limit, part.more());
    Page keys = page(spaceIndex, range, 100_000, 1L << 40, Fetch.KEYS);
    assertEquals(
        expected.stream().map(e -> new Entry(e.key(), e.writeId(), Bytes.EMPTY)).toList(),
        keys.entries());
    Page headers = page(spaceIndex, range, 100_000, 1L << 40, Fetch.HEADERS);
    assertEquals(
        expected.stream()
            .map(e -> new Entry(e.key(), e.writeId(), e.value().slice(0, EntryHeader.LENGTH)))
            .toList(),
        headers.entries());
  }

  private Page page(int spaceIndex, KeyRange range, int maxEntries, long maxBytes, Fetch fetch) {
    return Stages.await(
        storage.range(
            new RangeRequest(
                table.at(), SPACES[spaceIndex], range, maxEntries, maxBytes, fetch, true),
            inSeconds(10)));
  }
}
