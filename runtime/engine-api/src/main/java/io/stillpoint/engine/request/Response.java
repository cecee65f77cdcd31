package io.stillpoint.engine.request;

import io.stillpoint.api.bytes.Bytes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A DynamoDB response, independent of its transport.
 *
 * @param status the HTTP status: 200, 400, 413, 500 or 503
 * @param body a JSON object; for an error it contains {@code __type} and the message
 * @param onRelease frees the memory reserved for the body; null if none is reserved
 * @param coding the body's Content-Encoding; null if it is not compressed
 * @param reason why the request was rejected, for the log of {@code --dev}; null if it was not. It
 *     may quote the request, but has no credentials and no stored item
 */
public record Response(
    int status,
    Bytes body,
    @Nullable Runnable onRelease,
    @Nullable String coding,
    @Nullable String reason) {
  public Response {
    Objects.requireNonNull(body, "body");
  }

  /** Creates a response that is not compressed. */
  public Response(int status, Bytes body, @Nullable Runnable onRelease) {
    this(status, body, onRelease, null, null);
  }

  /** Creates a response without a memory reservation. */
  public Response(int status, Bytes body) {
    this(status, body, null);
  }

  public Response withReason(@Nullable String reason) {
    return new Response(status, body, onRelease, coding, reason);
  }

  /**
   * Frees the body's memory reservation. Call this once, on any thread, after sending or discarding
   * the body.
   */
  public void release() {
    if (onRelease != null) {
      onRelease.run();
    }
  }
}
