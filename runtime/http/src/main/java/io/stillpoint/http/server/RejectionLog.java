package io.stillpoint.http.server;

import io.stillpoint.engine.request.Response;
import io.stillpoint.server.audit.UntrustedText;
import io.stillpoint.server.config.Development;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a developer why a request was rejected, which an SDK may hide behind its retries (DEV-6).
 * The lines are warnings, so that they reach the terminal.
 */
final class RejectionLog {
  /** Outside the endpoint's logger hierarchy, so that it has its own rate limit. */
  private static final Logger LOG = LoggerFactory.getLogger(Development.REJECTION_LOGGER);

  private static final int MAX_NAME_LENGTH = 64;
  private static final int MAX_REASON_LENGTH = 1000;

  private RejectionLog() {}

  /** Logs a response if it is a rejection. */
  static void record(String requestName, Response response) {
    String reason = response.reason();
    if (reason != null) {
      LOG.warn(
          "Rejected {} with status {}. {}",
          UntrustedText.toLine(requestName, MAX_NAME_LENGTH),
          response.status(),
          UntrustedText.toLine(reason, MAX_REASON_LENGTH));
    }
  }
}
