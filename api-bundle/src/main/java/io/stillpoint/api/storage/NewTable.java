package io.stillpoint.api.storage;

import io.stillpoint.api.bytes.Bytes;
import java.util.Objects;
import java.util.Set;

/**
 * A request to create a table.
 *
 * @param id chosen by the caller; a request with the same ID is a retry
 * @param document the table definition, opaque to the backend
 * @param revision the initial revision, at least 1. Reusing a deleted table's ID requires a higher
 *     revision than that table ever had, so that a delayed retry cannot resurrect it
 */
public record NewTable(
    TableId id, String account, String name, Set<Integer> spaces, Bytes document, long revision) {
  public NewTable {
    Objects.requireNonNull(id, "id");
    Objects.requireNonNull(account, "account");
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(document, "document");
    spaces = Set.copyOf(spaces);
  }

  /** Creates a request with revision 1, for an ID that has never been used. */
  public NewTable(TableId id, String account, String name, Set<Integer> spaces, Bytes document) {
    this(id, account, name, spaces, document, 1);
  }
}
