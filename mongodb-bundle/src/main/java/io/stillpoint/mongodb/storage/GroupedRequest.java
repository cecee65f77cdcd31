package io.stillpoint.mongodb.storage;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.mongodb.database.Call;
import io.stillpoint.support.concurrent.RequestBatcher;

/** Connects a {@link Call} to a {@link RequestBatcher}. */
interface GroupedRequest extends RequestBatcher.Request {
  /**
   * Two groups per key, so that one can run while the other waits for the journal or the network.
   */
  int GROUPS_IN_FLIGHT = 2;

  Call<?> call();

  /** Any requests may share a group, even if they use the same entries. */
  @Override
  default Object conflictKey() {
    return call();
  }

  @Override
  default Deadline deadline() {
    return call().deadline();
  }

  @Override
  default void expire() {
    call().expire();
  }

  @Override
  default void fail(Throwable cause) {
    call().fail(cause);
  }
}
