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
 * Owners of a swap, as its target meets them: whoever takes it over raises the revision of the
 * copy; then it is loaded, and made to serve, under the revision that the owner knows.
 */
final class CopyOwners {
  private static final TableId COPY = TableId.of("00000000-0000-0000-0000-000000000001");

  private final StorageEngine storage;
  private final Map<String, StoredTable> known = new HashMap<>();

  CopyOwners(StorageEngine storage) {
    this.storage = storage;
  }

  /**
   * Does one thing.
   *
   * @return the same word, once it is done
   */
  String answer(String what, String owner, Deadline deadline) {
    switch (what) {
      case "create" ->
          known.put(
              owner,
              storage.create(
                  new NewTable(COPY, "000000000000", "copy", Spaces.FIXED, Bytes.utf8("copy"), 1),
                  deadline));
      case "takeover" -> {
        known.put(owner, storage.describe(COPY, deadline).orElseThrow());
        alter(owner, "copy", deadline);
      }
      case "load" ->
          storage.load(
              known.get(owner).at(),
              Spaces.ITEMS,
              List.of(
                  new Entry(
                      new EntryKey(Bytes.utf8(owner), Bytes.EMPTY),
                      WriteId.fresh(),
                      Bytes.utf8(owner))),
              deadline);
      case "switch" -> alter(owner, "serves", deadline);
      default -> throw new IllegalArgumentException(what);
    }
    return what;
  }

  private void alter(String owner, String document, Deadline deadline) {
    StoredTable table = known.get(owner);
    known.put(
        owner,
        storage.alter(COPY, table.revision(), Bytes.utf8(document), table.spaces(), deadline));
  }
}
