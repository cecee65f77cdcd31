package io.stillpoint.tck.harness;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.support.concurrent.Stages;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * Describes a database as one line for each table and entry. Each key begins with the table's name.
 */
public final class Facts {
  private Facts() {}

  /** Reads all LIVE tables with the entries of all their spaces. */
  public static SortedMap<String, String> read(StorageEngine storage) {
    SortedMap<String, String> facts = new TreeMap<>();
    for (StoredTable table : storage.tables(Model.deadline())) {
      if (table.state() == TableState.LIVE) {
        add(facts, table, space -> scan(storage, table.at(), space));
      }
    }
    return facts;
  }

  /** Reads a space page by page. */
  public static List<Entry> scan(StorageEngine storage, TableRevision table, int space) {
    return scan(storage, table, space, 1000);
  }

  /** Reads a space in pages of the given number of entries. */
  public static List<Entry> scan(
      StorageEngine storage, TableRevision table, int space, int pageSize) {
    List<Entry> entries = new ArrayList<>();
    Page page;
    do {
      EntryKey from = entries.isEmpty() ? null : entries.getLast().key().next();
      KeyRange range = new KeyRange.OfSpace(from, null);
      RangeRequest request =
          new RangeRequest(table, space, range, pageSize, 1 << 20, Fetch.VALUES, true);
      page = Stages.await(storage.range(request, Model.deadline()));
      entries.addAll(page.entries());
    } while (page.more() && !page.entries().isEmpty());
    return entries;
  }

  static void add(
      Map<String, String> facts, StoredTable table, IntFunction<Collection<Entry>> spaces) {
    Set<Integer> numbers = new TreeSet<>(table.spaces());
    facts.put(name(table) + " record", table.at() + " " + numbers + " " + text(table.document()));
    for (int space : numbers) {
      spaces.apply(space).forEach(entry -> facts.put(key(table, space, entry.key()), value(entry)));
    }
  }

  /** Returns the key of an entry's fact. */
  public static String key(StoredTable table, int space, EntryKey key) {
    return name(table)
        + " space "
        + space
        + " key "
        + text(key.partition())
        + "/"
        + text(key.sort())
        + ";";
  }

  /** Returns the value of an entry's fact. */
  public static String value(Entry entry) {
    return text(entry.value()) + " by write " + entry.writeId().bytes().hex();
  }

  private static String name(StoredTable table) {
    return table.name()
        + (table.account().equals(ContractTest.ACCOUNT) ? "" : " of account " + table.account());
  }

  private static String text(Bytes bytes) {
    return bytes.length() <= 16 ? bytes.hex() : bytes.length() + " bytes #" + bytes.hashCode();
  }

  /** Describes the first difference. */
  public static String difference(Map<String, String> expected, Map<String, String> actual) {
    List<String> keys =
        Stream.concat(expected.keySet().stream(), actual.keySet().stream())
            .distinct()
            .filter(key -> !Objects.equals(expected.get(key), actual.get(key)))
            .toList();
    if (keys.isEmpty()) {
      return "no difference";
    }
    String key = keys.get(0);
    return "%s is %s, not %s (the first of %d differences)"
        .formatted(
            key,
            actual.getOrDefault(key, "absent"),
            expected.getOrDefault(key, "absent"),
            keys.size());
  }
}
