package io.stillpoint.support.embedded;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.support.embedded.GuardedStore.View;
import io.stillpoint.support.embedded.OrderedStore.Write;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The entries of one space of one table.
 *
 * @param id never reused in a store, so a new space is empty even while the entries of a former
 *     table with the same ID await their removal
 */
record Space(long id) {
  Bytes prefix() {
    return Layout.ENTRIES.concat(Layout.number(id));
  }

  Bytes key(EntryKey key) {
    return prefix().concat(key.joined());
  }

  Write put(EntryKey key, WriteId writeId, Bytes value) {
    return new Write(key(key), writeId.bytes().concat(value));
  }

  @Nullable Entry get(View view, EntryKey key) {
    return view.get(key(key)).map(stored -> entry(key, stored)).orElse(null);
  }

  /** Visits the entries of a range, in all segments, until the visitor returns false. */
  void scan(View view, KeyRange range, Predicate<Entry> visitor) {
    EntryKey end = range.end();
    Bytes to = end == null ? Layout.end(prefix()) : key(end);
    int skipped = prefix().length();
    view.range(
        key(range.first()),
        to,
        range.backwards(),
        (stored, value) -> {
          EntryKey key = EntryKey.split(stored.slice(skipped, stored.length()));
          return visitor.test(entry(key, value));
        });
  }

  private static Entry entry(EntryKey key, Bytes stored) {
    return new Entry(
        key,
        WriteId.of(stored.slice(0, WriteId.LENGTH).array()),
        stored.slice(WriteId.LENGTH, stored.length()));
  }
}
