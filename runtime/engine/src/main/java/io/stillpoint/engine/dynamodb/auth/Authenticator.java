package io.stillpoint.engine.dynamodb.auth;

import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.request.Envelope;
import io.stillpoint.engine.request.Request;
import io.stillpoint.protocol.error.ServiceException;
import org.jspecify.annotations.Nullable;

/** Determines who sent a request. Implementations are thread-safe. */
public interface Authenticator {
  /** Trusts the request's own caller. For an engine that is embedded without a listener. */
  Authenticator NONE = Request::caller;

  /**
   * Returns the sender.
   *
   * @throws io.stillpoint.protocol.error.ServiceException if the request must be rejected
   */
  Caller authenticate(Request request);

  /**
   * Runs the checks of {@link #authenticate} that need no body. Does not block.
   *
   * @throws io.stillpoint.protocol.error.ServiceException if the request must be rejected
   */
  default void checkHeaders(@Nullable Envelope envelope) {}

  /**
   * Returns the name of the key that a rejected request claims, the ID if the key is unknown, or an
   * empty string. Does not block.
   */
  default String claimedKey(@Nullable Envelope envelope) {
    return "";
  }

  /**
   * Returns the region that a request is signed for, or an empty string. Verifies nothing, since a
   * client may sign for any region.
   */
  static String signedRegion(@Nullable Envelope envelope) {
    try {
      return SignatureParser.parse(envelope).region();
    } catch (ServiceException unsigned) {
      return "";
    }
  }

  /** Returns whether {@link #authenticate} may block. Once false, it stays false. */
  default boolean mayBlock() {
    return false;
  }

  /**
   * Returns false if valid signatures cannot be verified, so that clients should use another
   * server. Does not block.
   */
  default boolean isReady() {
    return true;
  }
}
