package io.stillpoint.engine.request;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Handles DynamoDB requests. The engine registers this OSGi service, so that a transport such as
 * HTTP needs no knowledge of operations, tables or backends. Thread-safe.
 */
@ProviderType
public interface RequestHandler {
  /**
   * Starts handling a request without blocking. A small body is parsed on the calling thread; large
   * bodies and blocking work go to the engine's bounded pools. This method does not throw: every
   * failure, including overload, becomes an error {@link Response}.
   *
   * @param reply called exactly once, on any thread, possibly before this method returns. It must
   *     not block or throw, and must arrange for {@link Response#release} to be called
   */
  void handle(Request request, Consumer<Response> reply);

  /**
   * Checks a request whose body is still arriving, so that clients without an access key cannot
   * fill the transport's buffers. Does not block or throw. {@link #handle} repeats these checks.
   *
   * @return the error to send instead of calling {@code handle}, or null to continue
   */
  default @Nullable Response checkHeaders(Request request) {
    return null;
  }

  /** Returns whether a load balancer should send requests to this server. Does not block. */
  default boolean isReady() {
    return true;
  }
}
