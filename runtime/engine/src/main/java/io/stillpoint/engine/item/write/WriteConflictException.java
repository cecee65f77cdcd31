package io.stillpoint.engine.item.write;

import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import java.util.Set;

/** Signals that a write conflicted with other writers until its deadline. Nothing was written. */
final class WriteConflictException extends ServiceException {
  private static final long serialVersionUID = 1L;

  private final transient Set<Integer> positions;

  WriteConflictException(Set<Integer> positions) {
    super(
        ErrorType.SERVICE_UNAVAILABLE,
        "Other writers kept changing the same item until the request timed out. Nothing was"
            + " written; send it again.");
    this.positions = Set.copyOf(positions);
  }

  /**
   * Returns whether the last conflict involved the item at a position. A conflict on the token
   * alone involves all items.
   */
  boolean involves(int position) {
    return positions.isEmpty() || positions.contains(position);
  }
}
