package io.stillpoint.engine.backend.guard;

import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.TableId;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The damaged entries that this server has met on one instance since its start. Thread safe. */
public final class DamagedEntries {
  private static final int MAX_PER_TABLE = 100;

  private final Map<TableId, Set<ReadKey>> byTable = new HashMap<>();

  DamagedEntries() {}

  /** Returns false if the entry is known, or its table has too many. */
  synchronized boolean add(ReadKey entry) {
    Set<ReadKey> known = byTable.computeIfAbsent(entry.table(), table -> new LinkedHashSet<>());
    return known.size() < MAX_PER_TABLE && known.add(entry);
  }

  /** Forgets an entry that has been replaced or deleted. */
  public synchronized void remove(ReadKey entry) {
    byTable.computeIfPresent(
        entry.table(), (table, known) -> known.remove(entry) && known.isEmpty() ? null : known);
  }

  /** Returns a copy. */
  public synchronized List<ReadKey> list() {
    return byTable.values().stream().flatMap(Set::stream).toList();
  }
}
