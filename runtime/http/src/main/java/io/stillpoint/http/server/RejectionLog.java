package io.stillpoint.http.server;

import io.stillpoint.engine.request.Response;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a developer why a request was rejected, which an SDK may hide behind its retries (DEV-6).
 * The lines are warnings, so that they reach the terminal.
 */
final class RejectionLog {
  /** Outside the endpoint's logger hierarchy, so that it has its own rate limit. */
  private static final Logger LOG = LoggerFactory.getLogger("io.stillpoint.rejected");

  /** What could begin another line, command the terminal or reverse the text. */
  private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]");

  private static final int MAX_NAME_LENGTH = 64;
  private static final int MAX_REASON_LENGTH = 1000;

  private RejectionLog() {}

  /** Logs a response if it is a rejection. */
  static void record(String requestName, Response response) {
    String reason = response.reason();
    if (reason != null) {
      LOG.warn(
          "Rejected {} with status {}. {}",
          printable(requestName, MAX_NAME_LENGTH),
          response.status(),
          printable(reason, MAX_REASON_LENGTH));
    }
  }

  private static String printable(String text, int maxLength) {
    String bounded = text.length() > maxLength ? text.substring(0, maxLength) + "..." : text;
    return UNPRINTABLE.matcher(bounded).replaceAll("?");
  }
}
