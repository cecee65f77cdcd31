package io.stillpoint.engine.dynamodb.dispatch;

import io.stillpoint.engine.request.Envelope;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a request's trace ID. Anyone can send these headers, so only hex digits and dashes pass.
 */
final class TraceHeaders {
  private static final int MAX_LENGTH = 512;

  /** W3C Trace Context, section 3.2. IDs are not zero, and later versions may append fields. */
  private static final Pattern TRACEPARENT =
      Pattern.compile(
          "^((?!ff)[0-9a-f]{2}-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2})(?:-|\\z)");

  /** The other fields of X-Ray's header can hold an application's own data. */
  private static final Pattern X_RAY_ROOT =
      Pattern.compile("(?:^|;) *Root=(1-\\p{XDigit}{8}-\\p{XDigit}{24}) *(?:;|\\z)");

  private TraceHeaders() {}

  /** Prefers {@code traceparent}, because a load balancer may have added the other header. */
  static Optional<String> idOf(Envelope envelope) {
    return find(envelope, "traceparent", TRACEPARENT)
        .or(() -> find(envelope, "X-Amzn-Trace-Id", X_RAY_ROOT));
  }

  private static Optional<String> find(Envelope envelope, String header, Pattern id) {
    return envelope.headers(header).stream()
        .findFirst()
        .filter(value -> value.length() <= MAX_LENGTH)
        .map(id::matcher)
        .filter(Matcher::find)
        .map(match -> match.group(1));
  }
}
