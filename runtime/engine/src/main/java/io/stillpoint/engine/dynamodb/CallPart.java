package io.stillpoint.engine.dynamodb;

import io.stillpoint.protocol.error.ServiceException;
import org.jspecify.annotations.Nullable;

/**
 * A statement of a PartiQL batch or transaction, whose denial the response reports at the
 * statement's position. The call therefore starts although a part is denied, and must ask {@link
 * #requireAllowed} before it plans the part. Thread-safe.
 */
public final class CallPart {
  private volatile @Nullable ServiceException denial;

  public void deny(ServiceException reason) {
    denial = reason;
  }

  /** Returns null unless the part has been denied. */
  public @Nullable ServiceException denial() {
    return denial;
  }

  /** Throws the denial, if there is one. */
  public void requireAllowed() {
    ServiceException reason = denial;
    if (reason != null) {
      throw reason;
    }
  }
}
