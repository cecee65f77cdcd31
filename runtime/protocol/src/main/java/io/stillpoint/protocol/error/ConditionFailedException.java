package io.stillpoint.protocol.error;

import io.stillpoint.api.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/** Signals that a condition expression evaluated to false. Nothing was written. */
public final class ConditionFailedException extends ServiceException {
  private static final long serialVersionUID = 1L;

  private final transient @Nullable Bytes item;

  public ConditionFailedException(@Nullable Bytes item) {
    super(ErrorType.CONDITIONAL_CHECK_FAILED, "The conditional request failed");
    this.item = item;
  }

  /**
   * Returns the stored item as canonical JSON, or null if it does not exist or was not requested.
   */
  public @Nullable Bytes item() {
    return item;
  }
}
