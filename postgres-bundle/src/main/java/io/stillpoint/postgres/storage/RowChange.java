package io.stillpoint.postgres.storage;

import io.stillpoint.api.storage.Change;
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
    StoredKey key = relation.key(change.key());
    StoredKey locked = consumesOutbox(change) ? relation.key(change.owner()) : key;
    return new RowChange(
        change, writeId, relation, key, LockStripes.keyLock(change.table(), relation, locked));
  }

  /**
   * Returns whether the change deletes one version of an outbox entry. Consumers exclude each other
   * by the stripe of their common owner, so a sequencer pass takes one stripe for hundreds of
   * entries. Producers need not be excluded, because the delete leaves a newer version in place.
   */
  private static boolean consumesOutbox(Change change) {
    return change.space() == Spaces.PENDING
        && change.kind() == Change.Kind.DELETE
        && change.expectation() instanceof Expectation.WrittenBy;
  }

  /** Returns whether the batch's outcome depends on the current entry. */
  boolean readsEntry() {
    return change.wantOld() || change.expectation() != Expectation.any();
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
