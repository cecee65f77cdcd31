package io.stillpoint.engine.transfer;

import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.engine.write.WriteContributors;
import io.stillpoint.format.table.TableDefinition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ObjIntConsumer;

/**
 * Writes the entries of one space to a copy that no client writes to. Entries keep their write IDs,
 * and each item is written with its derived entries. The work can be repeated after a partial
 * failure. Not thread-safe.
 */
public final class EntryLoader {
  private final TableData target;
  private final TableDefinition table;
  private final int space;
  private final boolean derives;
  private final boolean overwrites;
  private final List<EntryKey> keys = new ArrayList<>();
  private final Set<EntryKey> absent = new LinkedHashSet<>();

  /** Sorted by space number, so that items are written before their derived entries. */
  private final Map<Integer, List<Entry>> puts = new TreeMap<>();

  private final Set<ReadKey> derived = new HashSet<>();
  private long bytes;

  /**
   * Creates a loader.
   *
   * @param overwrites whether the target may hold earlier versions of the entries
   */
  public EntryLoader(TableData target, int space, boolean overwrites) {
    this.target = target;
    this.table = target.copy().definition();
    this.space = space;
    this.overwrites = overwrites;
    this.derives = space == Spaces.ITEMS && !WriteContributors.derivedSpaces(table).isEmpty();
  }

  /** Makes the target match the source under the given distinct keys, in all copied spaces. */
  public static void replicate(TableData source, TableData target, List<EntryKey> keys) {
    for (int space : WriteContributors.copiedSpaces(source.copy().definition())) {
      EntryLoader loader = new EntryLoader(target, space, true);
      source.lookUp(space, keys, (entry, i) -> loader.set(keys.get(i), entry));
      loader.flush();
    }
  }

  /** Buffers the entry for a key, or its deletion if the entry is null. Flushes a full buffer. */
  public void set(EntryKey key, Entry entry) {
    keys.add(key);
    if (entry == null) {
      absent.add(key);
    } else {
      put(entry, space);
      if (derives) {
        WriteContributors.derive(table, entry, this::put);
      }
    }
    if (bytes >= 2 * TableData.PAGE_BYTES) {
      flush();
    }
  }

  private void put(Entry entry, int into) {
    puts.computeIfAbsent(into, key -> new ArrayList<>()).add(entry);
    bytes += entry.value().length();
    if (overwrites && into != space) {
      derived.add(new ReadKey(table.id(), into, entry.key()));
    }
  }

  /**
   * Writes the buffered entries. Obsolete derived entries are deleted before their item changes,
   * and new ones are written after it. A retry can therefore compute every derived entry on the
   * target from the target's items.
   */
  public void flush() {
    if (overwrites) {
      target.commit(obsoleteEntries());
    }
    puts.forEach(target::load);
    keys.clear();
    absent.clear();
    puts.clear();
    derived.clear();
    bytes = 0;
  }

  private List<Change> obsoleteEntries() {
    List<ReadKey> obsolete = new ArrayList<>();
    ObjIntConsumer<Entry> add = (old, in) -> obsolete.add(new ReadKey(table.id(), in, old.key()));
    target.lookUp(
        space,
        List.copyOf(derives ? keys : absent),
        (old, i) -> {
          if (old != null && derives) {
            WriteContributors.derive(table, old, add);
          }
          if (old != null && absent.contains(old.key())) {
            add.accept(old, space);
          }
        });
    return obsolete.stream()
        .filter(key -> !derived.contains(key))
        .map(key -> Change.delete(key.table(), key.space(), key.key(), Expectation.any()))
        .toList();
  }
}
