package io.stillpoint.format.entry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.key.KeyCodec;
import io.stillpoint.format.table.SystemTables;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("OPS-28")
class EntryChecksumTest {
  private static final TableId TABLE = TableId.of("11111111-2222-4333-8444-555555555555");
  private static final EntryKey KEY = new EntryKey(Bytes.utf8("p"), Bytes.utf8("s"));
  private static final WriteId ID = new WriteId(1, 2);
  private static final Bytes JSON = Bytes.utf8("{\"k\":{\"S\":\"p\"}}");
  private static final Bytes ITEM = ItemEntry.value(KEY, 2, JSON);
  private static final Bytes INDEX_ENTRY =
      new IndexEntry(KEY, new WriteId(1, 2), JSON).value(KEY, 2);

  record Sample(ReadKey address, Bytes plain) {
    Sample(int space, EntryKey key, Bytes plain) {
      this(new ReadKey(TABLE, space, key), plain);
    }

    byte[] stored() {
      return EntryChecksum.add(address, ID, plain).array();
    }

    void assertDamaged(byte[] changed) {
      if (!Arrays.equals(changed, stored())) {
        assertNull(
            EntryChecksum.remove(address, ID, Bytes.wrap(changed)), Bytes.wrap(changed)::hex);
      }
    }
  }

  static Stream<Sample> all() {
    Bytes digest = KeyCodec.digest(KEY);
    EntryKey expiry = new EntryKey(Bytes.utf8("1"), Bytes.wrap(new byte[8]).concat(digest));
    ChangeRecord change =
        new ChangeRecord(
            ChangeRecord.Event.INSERT,
            new WriteId(1, 2),
            3,
            4,
            digest,
            5,
            6,
            JSON,
            Bytes.EMPTY,
            JSON,
            List.of(TableId.random()));
    return Stream.of(
        new Sample(Spaces.ITEMS, KEY, ITEM),
        new Sample(Spaces.FIRST_INDEX, KEY, INDEX_ENTRY),
        new Sample(
            Spaces.FIRST_INDEX,
            KEY,
            VectorEntry.value(INDEX_ENTRY, VectorEntry.encode(List.of(AttributeValue.n(1))))),
        new Sample(Spaces.FIRST_INDEX, expiry, ItemEntry.value(expiry, 2, KEY.joined())),
        new Sample(Spaces.PENDING, KEY, change.encode()),
        new Sample(Spaces.STREAM, KEY, Bytes.utf8("its head,\0nonces and records")));
  }

  @Test
  @Tag("RT-12")
  void keepsItsLayout() {
    assertEquals(
        "0100000002148de9c5f8f9fafffbfcfdff7b226b223a7b2253223a2270227d7d4136e938f8f9fafffbfcfdff",
        Bytes.wrap(new Sample(Spaces.ITEMS, KEY, ITEM).stored()).hex());
  }

  @ParameterizedTest
  @MethodSource("all")
  void readsValuesWithAndWithoutChecksum(Sample sample) {
    assertEquals(
        sample.plain, EntryChecksum.remove(sample.address, ID, Bytes.wrap(sample.stored())));
    assertEquals(sample.plain, EntryChecksum.remove(sample.address, ID, sample.plain));
    assertEquals(Fetch.HEADERS.of(sample.plain), Fetch.HEADERS.of(Bytes.wrap(sample.stored())));
  }

  @ParameterizedTest
  @MethodSource("all")
  void detectsEveryChangeOfOneByte(Sample sample) {
    for (int at = 0; at < sample.stored().length; at++) {
      for (int value = 0; value < 256; value++) {
        byte[] changed = sample.stored();
        changed[at] = (byte) value;
        sample.assertDamaged(changed);
      }
    }
  }

  @ParameterizedTest
  @MethodSource("all")
  void detectsScatteredDamage(Sample sample) {
    long seed = Long.getLong("stillpoint.seed", System.nanoTime());
    System.out.println("-Dstillpoint.seed=" + seed);
    Random random = new Random(seed);
    for (int round = 0; round < 5_000; round++) {
      byte[] changed = sample.stored();
      for (int count = random.nextInt(1, 9); count > 0; count--) {
        changed[random.nextInt(changed.length)] = (byte) random.nextInt();
      }
      sample.assertDamaged(changed);
    }
  }

  @ParameterizedTest
  @MethodSource("all")
  void detectsEveryTruncationAndEveryRunOfZeros(Sample sample) {
    int length = sample.stored().length;
    for (int from = 0; from < length; from++) {
      sample.assertDamaged(Arrays.copyOf(sample.stored(), from));
      for (int to = from + 1; to <= length; to++) {
        byte[] changed = sample.stored();
        Arrays.fill(changed, from, to, (byte) 0);
        sample.assertDamaged(changed);
      }
    }
  }

  @Test
  void detectsAnotherAddressOrWriteId() {
    Bytes stored = EntryChecksum.add(new ReadKey(TABLE, Spaces.FIRST_INDEX, KEY), ID, INDEX_ENTRY);
    for (ReadKey other :
        List.of(
            new ReadKey(TableId.random(), Spaces.FIRST_INDEX, KEY),
            new ReadKey(TABLE, Spaces.FIRST_INDEX + 1, KEY),
            new ReadKey(TABLE, Spaces.FIRST_INDEX, KEY.next()),
            new ReadKey(TABLE, Spaces.FIRST_INDEX, new EntryKey(Bytes.utf8("ps"), Bytes.EMPTY)))) {
      assertNull(EntryChecksum.remove(other, ID, stored), other::toString);
    }
    ReadKey address = new ReadKey(TABLE, Spaces.FIRST_INDEX, KEY);
    assertNull(EntryChecksum.remove(address, new WriteId(1, 3), stored));
  }

  @Test
  void leavesOutWhatEveryVersionMustRead() {
    assertFalse(EntryChecksum.covers(SystemTables.STAMPS.id(), Spaces.ITEMS));
    assertTrue(EntryChecksum.covers(TableId.random(), Spaces.ITEMS));
  }
}
