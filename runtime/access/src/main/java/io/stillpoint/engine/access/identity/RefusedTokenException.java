package io.stillpoint.engine.access.identity;

import io.stillpoint.engine.access.identity.WebIdentities.Reason;
import io.stillpoint.engine.access.identity.WebIdentities.Refused;
import io.stillpoint.support.concurrent.Failures;

/** Ends the verification of a token. The message never quotes the token. */
final class RefusedTokenException extends Exception {
  private static final long serialVersionUID = 1L;

  private final Reason reason;

  RefusedTokenException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  static RefusedTokenException invalid(String message) {
    return new RefusedTokenException(Reason.INVALID, message);
  }

  Refused refusal() {
    return new Refused(reason, Failures.message(this));
  }
}
