package io.stillpoint.postgres.storage;

import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.postgres.catalog.Relation;
import io.stillpoint.postgres.catalog.StoredKey;
import org.jspecify.annotations.Nullable;

/**
 * A change of a batch, located in its relation.
 *
 * @param writeId the batch's write ID
 * @param stripe the ID of the advisory lock that guards the change
 */
record RowChange(Change change, WriteId writeId, Relation relation, StoredKey key, long stripe) {
  static RowChange of(Change change, WriteId writeId) {
    Relation relation = Relation.of(change.table(), change.space());
    long stripe = LockStripes.keyLock(change.table(), guardingKey(change));
    return new RowChange(change, writeId, relation, relation.key(change.key()), stripe);
  }

  /**
   * Returns the key to lock, which is the {@linkplain Change#owner owner} wherever the contract
   * allows it. An item's write thus takes one stripe, however many indexes its table has.
   *
   * <p>A delete of one version may name another owner than the entry's writer did, as the
   * sequencer's do. It need not exclude that writer, because its statement matches the write ID and
   * so leaves a newer version in place.
   */
  private static EntryKey guardingKey(Change change) {
    boolean guardedByOwner = Spaces.isDerived(change.space()) || change.kind() == Change.Kind.CHECK;
    return guardedByOwner ? change.owner() : change.key();
  }

  /** Returns whether the batch's outcome depends on the current entry. */
  boolean readsEntry() {
    return change.wantOld() || !change.expectation().equals(Expectation.any());
  }

  /**
   * Returns whether the change needs its stripe exclusively. Only unconditional puts can share one.
   */
  boolean needsExclusiveLock() {
    return readsEntry() || change.kind() != Change.Kind.PUT;
  }

  /** Returns the write ID that the entry must have, or null if the change expects none. */
  @Nullable WriteId expectedWriteId() {
    return change.expectation() instanceof Expectation.WrittenBy expected
        ? expected.writeId()
        : null;
  }

  /** Returns the row that the change puts or deletes. */
  RowStatements.Row row() {
    return new RowStatements.Row(key, writeId, change.value(), expectedWriteId());
  }
}
