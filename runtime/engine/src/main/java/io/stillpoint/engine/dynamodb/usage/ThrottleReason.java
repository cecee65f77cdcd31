package io.stillpoint.engine.dynamodb.usage;

import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.ThrottledException;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Why a request was refused. */
enum ThrottleReason {
  /** A table or index has used up its capacity. */
  CAPACITY,
  /** The account has exceeded its request rate. */
  ACCOUNT,
  /** The server or an instance has too much to do. */
  OVERLOAD;

  /** Returns the reason for an error, or null if there is no error or it is not a throttle. */
  static @Nullable ThrottleReason of(@Nullable ServiceException error) {
    if (!(error instanceof ThrottledException)) {
      return null;
    }
    return switch (error.type()) {
      case REQUEST_LIMIT_EXCEEDED -> ACCOUNT;
      case SERVICE_UNAVAILABLE -> OVERLOAD;
      default -> CAPACITY;
    };
  }

  /** Returns the value of the label {@code reason} in the metrics. */
  String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
