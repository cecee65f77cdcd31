package io.stillpoint.api.storage;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.TableInUseException;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * A table's record in an instance's catalog.
 *
 * @param revision increases, by any amount, on each {@link StorageEngine#alter} and when deletion
 *     starts. {@link #altered} chooses a revision that is unlikely to repeat after a rollback
 * @param spaces the numbers of the table's {@link Spaces}
 * @param document the table definition, which the backend stores without parsing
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

  /** Returns the record of a new table: LIVE, with the requested spaces and the fixed ones. */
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
   * Returns the record that {@link StorageEngine#alter} should store. Its revision is derived from
   * the system clock, so two calls can return different records.
   *
   * @throws TableInUseException if the table is DELETING
   * @throws StaleRevisionException if the table is not at the expected revision
   */
  public StoredTable altered(long expectedRevision, Bytes document, Set<Integer> spaces) {
    if (state != TableState.LIVE) {
      throw new TableInUseException("table " + name + " is DELETING");
    }
    requireRevision(expectedRevision);
    return new StoredTable(id, account, name, nextRevision(), state, withFixed(spaces), document);
  }

  /**
   * Returns a higher revision, normally the time in epoch milliseconds. A counter would repeat
   * itself after a rollback of the database, and the fence would then admit a server that has
   * cached the undone definition.
   *
   * <p>If the clock is behind the revision, whole seconds are added, so that the milliseconds still
   * tell two changes apart.
   */
  private long nextRevision() {
    long now = System.currentTimeMillis();
    long seconds = now > revision ? 0 : TimeUnit.MILLISECONDS.toSeconds(revision - now) + 1;
    return now + TimeUnit.SECONDS.toMillis(seconds);
  }

  /**
   * Returns the record to store when deletion starts, or this record if it is already DELETING.
   *
   * @throws StaleRevisionException if the table is LIVE at a different revision
   */
  public StoredTable deleting(long expectedRevision) {
    if (state == TableState.DELETING) {
      return this;
    }
    requireRevision(expectedRevision);
    return new StoredTable(id, account, name, revision + 1, TableState.DELETING, spaces, document);
  }

  /** Returns a copy with exactly the given spaces and the same revision. */
  public StoredTable withSpaces(Set<Integer> spaces) {
    return new StoredTable(id, account, name, revision, state, spaces, document);
  }

  private void requireRevision(long expectedRevision) {
    if (revision != expectedRevision) {
      throw new StaleRevisionException(
          "table " + name + " is not at revision " + expectedRevision, revision);
    }
  }

  /** Returns this table's ID and revision, for use in reads and batches. */
  public TableRevision at() {
    return new TableRevision(id, revision);
  }
}
