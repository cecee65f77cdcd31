package io.stillpoint.cassandra.cql;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.context.DriverContext;
import com.datastax.oss.driver.api.core.retry.RetryVerdict;
import com.datastax.oss.driver.api.core.session.Request;
import com.datastax.oss.driver.internal.core.retry.DefaultRetryPolicy;

/**
 * Disables the two retries that the driver makes even for statements that are not idempotent. A
 * lightweight transaction that is sent twice can report "not applied" although it was. An
 * idempotent request still goes to another node if its coordinator has no quorum.
 */
public final class NoResendPolicy extends DefaultRetryPolicy {
  private static final int MAX_OTHER_COORDINATORS = 2;

  /** Called by the driver through reflection. */
  public NoResendPolicy(DriverContext context, String profile) {
    super(context, profile);
  }

  @Override
  public RetryVerdict onReadTimeoutVerdict(
      Request request,
      ConsistencyLevel level,
      int blockFor,
      int received,
      boolean dataPresent,
      int retryCount) {
    return RetryVerdict.RETHROW;
  }

  @Override
  public RetryVerdict onUnavailableVerdict(
      Request request, ConsistencyLevel level, int required, int alive, int retryCount) {
    return isIdempotent(request) && retryCount < MAX_OTHER_COORDINATORS
        ? RetryVerdict.RETRY_NEXT
        : RetryVerdict.RETHROW;
  }

  static boolean isIdempotent(Request request) {
    return Boolean.TRUE.equals(request.isIdempotent());
  }
}
