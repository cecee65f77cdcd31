package io.stillpoint.http.protocol;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.request.Response;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Lets web pages of the given origins call the API, following the CORS protocol of the Fetch
 * Standard, and refuses all other pages.
 *
 * <p>Refusing their preflights is not enough: a page whose domain name was rebound to this server
 * sends none. Browsers add an Origin header to every POST, so that header decides, even if it
 * agrees with the Host header.
 */
public record Cors(Set<String> origins) {
  private static final Pattern HEADER_NAMES = Pattern.compile("[A-Za-z0-9_, -]{1,2048}");
  private static final int PREFLIGHT_CACHE_SECONDS = 600;

  /** Returns the refusal of a request from an origin that is not listed, and otherwise null. */
  public @Nullable DirectResponse refusal(HttpRequest request) {
    if (origins.containsAll(request.headers().getAll(HttpHeaderNames.ORIGIN))) {
      return null;
    }
    DirectResponse refusal =
        DirectResponse.forbidden(
                "The origin is not in 'corsOrigins' in etc/io.stillpoint.http.cfg.")
            .withReason(
                "The origin "
                    + request.headers().get(HttpHeaderNames.ORIGIN)
                    + " is not allowed. Add it with --cors.");
    return request.method().equals(HttpMethod.HEAD) ? refusal.withoutBody() : refusal;
  }

  /** Returns the response to a preflight from a listed origin, and otherwise null. */
  public @Nullable DirectResponse preflight(HttpRequest request) {
    return isPreflight(request) && allowedOrigin(request) != null
        ? new DirectResponse(new Response(200, Bytes.EMPTY), MediaType.NONE, false)
        : null;
  }

  /** Returns the header lines to add to the response, each ending in CRLF. */
  public String responseHeaders(HttpRequest request) {
    if (origins.isEmpty()) {
      return "";
    }
    StringBuilder lines = new StringBuilder("Vary: Origin\r\n");
    String origin = allowedOrigin(request);
    if (origin == null) {
      return lines.toString();
    }
    lines.append("Access-Control-Allow-Origin: ").append(origin).append("\r\n");
    if (!isPreflight(request)) {
      // SDKs read Date to correct their clock.
      return lines + "Access-Control-Expose-Headers: x-amzn-RequestId, x-amz-crc32, Date\r\n";
    }
    String names = request.headers().get(HttpHeaderNames.ACCESS_CONTROL_REQUEST_HEADERS, "");
    if (HEADER_NAMES.matcher(names).matches()) {
      lines.append("Access-Control-Allow-Headers: ").append(names).append("\r\n");
    }
    lines.append("Access-Control-Allow-Methods: POST\r\n");
    return lines + "Access-Control-Max-Age: " + PREFLIGHT_CACHE_SECONDS + "\r\n";
  }

  private @Nullable String allowedOrigin(HttpRequest request) {
    String origin = request.headers().get(HttpHeaderNames.ORIGIN, "");
    return origins.contains(origin) ? origin : null;
  }

  private static boolean isPreflight(HttpRequest request) {
    return request.method().equals(HttpMethod.OPTIONS)
        && request.headers().contains(HttpHeaderNames.ACCESS_CONTROL_REQUEST_METHOD);
  }
}
