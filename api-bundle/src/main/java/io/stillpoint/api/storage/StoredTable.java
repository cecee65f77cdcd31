package io.stillpoint.api.storage;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.TableInUseException;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * A table as an instance's catalog has it.
 *
 * @param revision grows with each {@link StorageEngine#alter} and when deletion begins, by any
 *     amount
 * @param spaces the numbers of the spaces that exist (io.stillpoint.api.storage.Spaces)
 * @param document the definition, opaque to the backend
 */
public record StoredTable(
    TableId id,
    String account,
    String name,
    long revision,
    TableState state,
    Set<Integer> spaces,
    Bytes document) {
  public StoredTable {
    Objects.requireNonNull(id, "id");
    Objects.requireNonNull(account, "account");
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(state, "state");
    Objects.requireNonNull(document, "document");
    spaces = Set.copyOf(spaces);
  }

  /** A table as its creation leaves it: LIVE, with the fixed spaces among its own. */
  public static StoredTable created(NewTable table) {
    return new StoredTable(
        table.id(),
        table.account(),
        table.name(),
        table.revision(),
        TableState.LIVE,
        withFixed(table.spaces()),
        table.document());
  }

  private static Set<Integer> withFixed(Set<Integer> wanted) {
    Set<Integer> spaces = new TreeSet<>(wanted);
    spaces.addAll(Spaces.FIXED);
    return spaces;
  }

  /**
   * This table as {@link StorageEngine#alter} leaves it.
   *
   * @param expectedRevision the revision that the change was made from
   * @throws TableInUseException if it is DELETING
   * @throws StaleRevisionException if it is at another revision
   */
  public StoredTable altered(long expectedRevision, Bytes document, Set<Integer> spaces) {
    if (state != TableState.LIVE) {
      throw new TableInUseException("table " + name + " is DELETING");
    }
    requireAt(expectedRevision);
    return new StoredTable(id, account, name, revision + 1, state, withFixed(spaces), document);
  }

  /**
   * This table as the beginning of its deletion leaves it; one that is DELETING stays as it is.
   *
   * @param expectedRevision the revision that the deletion was decided at
   * @throws StaleRevisionException if it is LIVE at another revision
   */
  public StoredTable deleting(long expectedRevision) {
    if (state == TableState.DELETING) {
      return this;
    }
    requireAt(expectedRevision);
    return new StoredTable(id, account, name, revision + 1, TableState.DELETING, spaces, document);
  }

  /** Returns a copy with exactly the given spaces and the same revision. */
  public StoredTable withSpaces(Set<Integer> spaces) {
    return new StoredTable(id, account, name, revision, state, spaces, document);
  }

  private void requireAt(long expectedRevision) {
    if (revision != expectedRevision) {
      throw new StaleRevisionException(
          "table " + name + " is not at revision " + expectedRevision, revision);
    }
  }

  /** What calls on the table are planned under. */
  public TableRevision at() {
    return new TableRevision(id, revision);
  }
}
