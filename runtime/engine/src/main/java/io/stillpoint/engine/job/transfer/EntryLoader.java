package io.stillpoint.engine.job.transfer;

import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.LoadedItem;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.engine.item.write.WriteContributors;
import io.stillpoint.format.table.TableDefinition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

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
  private final List<LoadedItem> puts = new ArrayList<>();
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
  public void set(EntryKey key, @Nullable Entry entry) {
    keys.add(key);
    if (entry == null) {
      absent.add(key);
    } else {
      put(entry);
    }
    if (bytes >= 2 * TableData.PAGE_BYTES) {
      flush();
    }
  }

  private void put(Entry entry) {
    Map<Integer, Entry> owned = new HashMap<>();
    if (derives) {
      WriteContributors.derive(table, entry, (each, into) -> owned.put(into, each));
    }
    puts.add(new LoadedItem(entry, owned));
    bytes += entry.value().length();
    owned.forEach((into, each) -> {
      bytes += each.value().length();
      if (overwrites) {
        derived.add(new ReadKey(table.id(), into, each.key()));
      }
    });
  }

  /**
   * Writes the buffered entries. Obsolete derived entries are deleted before their item changes,
   * and new ones are never written before it. A retry can therefore compute every derived entry on
   * the target from the target's items.
   */
  public void flush() {
    if (overwrites) {
      target.commit(obsoleteEntries());
    }
    if (!puts.isEmpty()) {
      load();
    }
    keys.clear();
    absent.clear();
    puts.clear();
    derived.clear();
    bytes = 0;
  }

  private void load() {
    if (derives) {
      target.loadItems(List.copyOf(puts));
    } else {
      target.load(space, puts.stream().map(LoadedItem::item).toList());
    }
  }

  private List<Change> obsoleteEntries() {
    List<Change> obsolete = new ArrayList<>();
    target.lookUp(
        space,
        List.copyOf(derives ? keys : absent),
        (old, i) -> {
          if (old != null && derives) {
            WriteContributors.derive(
                table, old, (each, in) -> obsolete.add(delete(each, in).ownedBy(old.key())));
          }
          if (old != null && absent.contains(old.key())) {
            obsolete.add(delete(old, space));
          }
        });
    obsolete.removeIf(
        change -> derived.contains(new ReadKey(table.id(), change.space(), change.key())));
    return obsolete;
  }

  private Change delete(Entry entry, int in) {
    return Change.delete(table.id(), in, entry.key(), Expectation.any());
  }
}
