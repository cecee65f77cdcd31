package io.stillpoint.engine.backend.probe;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.LoadedItem;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.format.entry.EntryChecksum;
import io.stillpoint.protocol.model.StoredItem;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/**
 * The content of the probe table. Databases keep it for good, so different content needs a new
 * {@link ProbeTables#REFERENCE name}.
 */
final class ProbeData {
  static final int INDEX = Spaces.FIRST_INDEX;

  /** The spaces other than the items whose entries have no owner. */
  static final List<Integer> PLAIN_SPACES =
      List.of(Spaces.TOKENS, Spaces.WATERMARKS, Spaces.STREAM);

  /** The partition that has all {@link #SORT_KEYS}. */
  static final Bytes PARTITION = hex("70");

  /**
   * In ascending order. They reveal signed, textual and case-blind comparisons, padding, escapes
   * and truncation: the last two have the greatest length, and differ only in their last byte.
   */
  static final List<Bytes> SORT_KEYS =
      Stream.concat(
              Stream.of(
                      "",
                      "00",
                      "0000",
                      "00ff",
                      "017ecdff",
                      "038131",
                      "41",
                      "61",
                      "6100",
                      "6120",
                      "6162",
                      "7f",
                      "80",
                      "f09f9880",
                      "ff")
                  .map(ProbeData::hex),
              Stream.of("01", "02").map(last -> hex("ff".repeat(1023) + last)))
          .toList();

  /** Exceeds a length of 16 bits, and the page of a typical database. */
  static final int LARGE_VALUE_BYTES = 70_000;

  /** The largest value of an item, without its header. The probe table has no such value. */
  static final int MAX_VALUE_BYTES = StoredItem.MAX_JSON_BYTES + EntryChecksum.LENGTH;

  static final List<LoadedItem> ITEMS = items();

  private ProbeData() {}

  /** Returns the entries of a space, in key order. */
  static List<Entry> entries(int space) {
    Stream<Entry> entries =
        switch (space) {
          case Spaces.ITEMS -> ITEMS.stream().map(LoadedItem::item);
          case INDEX -> ITEMS.stream().flatMap(item -> item.derived().values().stream());
          default ->
              Stream.of(
                  new Entry(new EntryKey(PARTITION, hex("00ff")), writeId(space), noise(space)),
                  new Entry(new EntryKey(PARTITION, hex("80")), writeId(space), Bytes.EMPTY));
        };
    return entries.sorted(Comparator.comparing(Entry::key)).toList();
  }

  private static List<LoadedItem> items() {
    List<EntryKey> keys = new ArrayList<>();
    SORT_KEYS.forEach(sort -> keys.add(new EntryKey(PARTITION, sort)));
    // Joined without a terminator, "7000" and "7061" would collide with keys of the main partition.
    Stream.of("00", "50", "7000", "7061", "80", "ffff")
        .forEach(partition -> keys.add(new EntryKey(hex(partition), Bytes.EMPTY)));
    keys.add(new EntryKey(noise(2048), noise(1024)));
    List<LoadedItem> items = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      EntryKey key = keys.get(i);
      Entry item =
          new Entry(key, writeId(i), value(key, i == keys.size() - 1 ? LARGE_VALUE_BYTES : i * i));
      boolean indexed = i % 2 == 1;
      items.add(
          new LoadedItem(
              item,
              indexed ? Map.of(INDEX, new Entry(key, writeId(i), value(key, i + 1))) : Map.of()));
    }
    return List.copyOf(items);
  }

  /** Returns a value for an item or index space, with so many bytes after its header. */
  static Bytes value(EntryKey key, int length) {
    ByteBuffer header = ByteBuffer.allocate(EntryHeader.LENGTH);
    EntryHeader.of(length, key.partition()).write(header);
    return Bytes.wrap(header.array()).concat(noise(length));
  }

  static Bytes hex(String digits) {
    return Bytes.wrap(HexFormat.of().parseHex(digits));
  }

  private static WriteId writeId(int number) {
    return new WriteId(0x80ff_0001_0203_0405L, number - 8L);
  }

  /** The algorithm of {@link Random} is specified, so every JVM computes the same bytes. */
  private static Bytes noise(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return Bytes.wrap(bytes);
  }
}
