package io.stillpoint.tck.process;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.WriteId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Simulates successive owners of a swap acting on its target table. A takeover increments the
 * table's revision; loading and cutover use the revision that each owner last saw.
 */
final class SwapOwners {
  private static final TableId TARGET = TableId.of("00000000-0000-0000-0000-000000000001");

  private final StorageEngine storage;
  private final Map<String, StoredTable> lastSeen = new HashMap<>();

  SwapOwners(StorageEngine storage) {
    this.storage = storage;
  }

  /** Performs an action as the given owner and returns the action's name. */
  String execute(String action, String owner, Deadline deadline) {
    switch (action) {
      case "create" ->
          lastSeen.put(
              owner,
              storage.create(
                  new NewTable(TARGET, "000000000000", "copy", Spaces.FIXED, Bytes.utf8("copy"), 1),
                  deadline));
      case "takeover" -> {
        lastSeen.put(owner, storage.describe(TARGET, deadline).orElseThrow());
        alter(owner, "copy", deadline);
      }
      case "load" ->
          storage.load(
              lastSeen.get(owner).at(),
              Spaces.ITEMS,
              List.of(
                  new Entry(
                      new EntryKey(Bytes.utf8(owner), Bytes.EMPTY),
                      WriteId.fresh(),
                      Bytes.utf8(owner))),
              deadline);
      case "switch" -> alter(owner, "serves", deadline);
      default -> throw new IllegalArgumentException(action);
    }
    return action;
  }

  private void alter(String owner, String document, Deadline deadline) {
    StoredTable table = lastSeen.get(owner);
    lastSeen.put(
        owner,
        storage.alter(TARGET, table.revision(), Bytes.utf8(document), table.spaces(), deadline));
  }
}
