package io.stillpoint.engine.backend.guard;

import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.DamagedEntryException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the end of a call says about its backend. */
public enum CallOutcome {
  /** The backend did its job, which may be to refuse the request or a damaged entry. */
  ANSWERED,
  /** The backend has a defect, or its database is damaged. */
  ERROR,
  /** An error that no state of the database excuses: the engine has proved the answer wrong. */
  WRONG,
  /** The call failed as calls do in an outage. */
  UNANSWERED;

  /** A chain of causes may be circular. */
  private static final int MAX_CAUSES = 10;

  static CallOutcome ofResult(@Nullable Object result) {
    return result instanceof CommitOutcome.Transient || result instanceof CommitOutcome.Unknown
        ? UNANSWERED
        : ANSWERED;
  }

  /** Classifies what a backend has thrown. Null stands for a missing or invalid response. */
  public static CallOutcome ofFailure(@Nullable Throwable failure) {
    if (failure instanceof TransientException
        || failure instanceof OutcomeUnknownException
        || failure instanceof OutOfMemoryError) {
      return UNANSWERED;
    } else if (failure instanceof DamagedEntryException
        || (failure instanceof StorageException && !(failure instanceof InternalException))) {
      return ANSWERED;
    }
    // An outage stays an outage if a backend neglects to translate its driver's exception.
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
            .limit(MAX_CAUSES)
            .anyMatch(CallOutcome::isNetworkFailure)
        ? UNANSWERED
        : ERROR;
  }

  private static boolean isNetworkFailure(Throwable cause) {
    return cause instanceof SocketException
        || cause instanceof SocketTimeoutException
        || cause instanceof UnknownHostException
        || cause instanceof TimeoutException;
  }
}
