package io.stillpoint.api.storage;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Describes data of a deleted table or index that the latest attempt could not drop.
 *
 * @param since the time at which the drop became due
 * @param holders the sessions that block the drop; empty if it failed for another reason
 */
public record DeferredDrop(TableId table, Instant since, List<Holder> holders) {
  public DeferredDrop {
    Objects.requireNonNull(table, "table");
    Objects.requireNonNull(since, "since");
    holders = List.copyOf(holders);
  }

  /**
   * Describes a database session's lock on the data, in the database's own terms.
   *
   * @param session identifies the session so that an operator can terminate it
   * @param data the name of the locked object
   * @param mode the lock mode
   * @param since the start of the session's transaction, if the database reveals it
   */
  public record Holder(String session, String data, String mode, Optional<Instant> since) {
    public Holder {
      Objects.requireNonNull(session, "session");
      Objects.requireNonNull(data, "data");
      Objects.requireNonNull(mode, "mode");
      Objects.requireNonNull(since, "since");
    }
  }
}
