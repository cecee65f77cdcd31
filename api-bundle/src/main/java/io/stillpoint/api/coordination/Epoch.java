package io.stillpoint.api.coordination;

import java.util.Objects;

/**
 * A recovery epoch: a period in a store's history during which it was not restored (COORD-7). A new
 * epoch starts when a server opens a store that no other server has open.
 *
 * @param number at least 1; greater than all earlier numbers unless the epoch file outside the
 *     database was restored too
 * @param incarnation a random ID that is never reused
 */
public record Epoch(long number, String incarnation) {
  public Epoch {
    Objects.requireNonNull(incarnation, "incarnation");
    if (number < 1) {
      throw new IllegalArgumentException("epoch number must be at least 1, but is " + number);
    }
  }
}
