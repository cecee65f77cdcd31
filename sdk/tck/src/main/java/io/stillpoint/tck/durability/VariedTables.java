package io.stillpoint.tck.durability;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.tck.harness.ContractTest;
import io.stillpoint.tck.harness.Model;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Fills a database with the keys, values and definitions on which encodings tend to differ. The
 * keys and values are the same in every run.
 */
final class VariedTables {
  private static final int BATCH_ENTRIES = 20;
  private static final List<Integer> VALUE_LENGTHS =
      List.of(0, 1, 100, 127, 128, 255, 256, 1_000, 5_000);

  /** Prefixes of each other, separators, both signs, cases, digits and multibyte characters. */
  private static final List<Bytes> KEY_PARTS =
      Stream.of(
              "00",
              "0000",
              "00ff",
              "01",
              "2f3a7c",
              "3130",
              "39",
              "41",
              "61",
              "6100",
              "6120",
              "7f",
              "80",
              "c3a9",
              "f09f9880",
              "ff",
              "ffff")
          .map(hex -> Bytes.wrap(HexFormat.of().parseHex(hex)))
          .toList();

  private final Random random = new Random(0);
  private final List<TableId> ids = new ArrayList<>();
  private @Nullable StorageEngine writer;
  private final Model model = new Model(() -> Objects.requireNonNull(writer));

  Model model() {
    return model;
  }

  /** Changes the latest table, fills a new one, and creates and deletes another. */
  void change(StorageEngine storage) {
    writer = storage;
    if (!ids.isEmpty()) {
      rewrite(ids.getLast());
    }
    TableId id =
        model
            .create(
                TableId.random(),
                ids.size() % 2 == 0 ? ContractTest.ACCOUNT : ContractTest.OTHER_ACCOUNT,
                "Varied_a.b-" + ids.size() / 2,
                1 + ((long) ids.size() << 32))
            .id();
    ids.add(id);
    fill(id);
    TableId deleted = model.create(TableId.random(), "Deleted" + ids.size(), 1).id();
    model.load(deleted, Spaces.ITEMS, List.of(Script.entry("deleted")));
    model.delete(deleted);
  }

  private void fill(TableId id) {
    int index = Spaces.FIRST_INDEX + 300;
    model.alter(id, randomBytes(60_000), Set.of(Spaces.FIRST_INDEX, index));
    List<Entry> entries = keys().stream().map(this::entry).toList();
    int committed = entries.size() / 4;
    commit(
        entries.subList(0, committed).stream()
            .map(entry -> Script.put(id, Spaces.ITEMS, entry))
            .toList());
    model.loadItems(id, Spaces.FIRST_INDEX, entries.subList(committed, entries.size()));
    for (int space :
        List.of(
            Spaces.TOKENS, Spaces.WATERMARKS, Spaces.STREAM, Spaces.DIRTY, Spaces.PENDING, index)) {
      commit(entries.subList(0, 10).stream().map(entry -> Script.put(id, space, entry)).toList());
    }
    // A backend may split, compress or move large values.
    for (Bytes content :
        List.of(randomBytes(70_000), randomBytes(400_000), Bytes.utf8("x".repeat(300_000)))) {
      commit(
          List.of(
              Script.put(id, Spaces.ITEMS, Script.entry("large", "" + content.length(), content))));
    }
  }

  /** Returns distinct keys in no order. */
  private List<EntryKey> keys() {
    List<EntryKey> keys = new ArrayList<>();
    for (Bytes part : KEY_PARTS) {
      keys.add(new EntryKey(part, Bytes.EMPTY));
      keys.add(new EntryKey(part, part));
      keys.add(new EntryKey(Bytes.utf8("parts"), part));
    }
    byte[] everyByte = new byte[256];
    for (int i = 0; i < everyByte.length; i++) {
      everyByte[i] = (byte) i;
      keys.add(new EntryKey(Bytes.utf8("bytes"), Bytes.wrap(new byte[] {(byte) i})));
    }
    keys.add(new EntryKey(Bytes.wrap(everyByte), Bytes.wrap(everyByte)));
    Bytes longest = randomBytes(2048);
    for (int length : List.of(8, 16, 64, 127, 128, 255, 256, 512, 1023, 1024)) {
      keys.add(new EntryKey(longest, longest.slice(0, length)));
      keys.add(new EntryKey(longest.slice(0, length), Bytes.EMPTY));
    }
    Collections.shuffle(keys, random);
    return keys;
  }

  /**
   * Replaces and deletes items on conditions, inserts others between them, and replaces an index.
   */
  private void rewrite(TableId id) {
    List<Change> changes = new ArrayList<>();
    Map<EntryKey, Entry> items = model.space(id, Spaces.ITEMS);
    for (Entry old : items.values()) {
      EntryKey key = old.key();
      int choice = random.nextInt(12);
      if (choice == 0) {
        changes.add(
            Change.put(id, Spaces.ITEMS, key, Expectation.unchanged(old), entry(key).value())
                .wantingOld());
        changes.add(Script.put(id, Spaces.FIRST_INDEX, entry(key)));
      } else if (choice == 1) {
        changes.add(Change.delete(id, Spaces.ITEMS, key, Expectation.unchanged(old)));
        changes.add(Change.delete(id, Spaces.FIRST_INDEX, key, Expectation.any()));
      } else if (choice == 2 && key.sort().length() == 1 && !items.containsKey(key.next())) {
        changes.add(
            Change.put(
                id, Spaces.ITEMS, key.next(), Expectation.absent(), entry(key.next()).value()));
      }
    }
    commit(changes);
    model.alter(id, randomBytes(100), Set.of(Spaces.FIRST_INDEX, Spaces.FIRST_INDEX + 301));
  }

  private void commit(List<Change> changes) {
    for (int from = 0; from < changes.size(); from += BATCH_ENTRIES) {
      model.commit(changes.subList(from, Math.min(changes.size(), from + BATCH_ENTRIES)));
    }
  }

  private Entry entry(EntryKey key) {
    Bytes content = randomBytes(VALUE_LENGTHS.get(random.nextInt(VALUE_LENGTHS.size())));
    return new Entry(key, WriteId.fresh(), Model.value(key, content));
  }

  private Bytes randomBytes(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return Bytes.wrap(bytes);
  }
}
