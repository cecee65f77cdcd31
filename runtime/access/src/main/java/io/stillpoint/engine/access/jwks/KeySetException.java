package io.stillpoint.engine.access.jwks;

/** An issuer's keys cannot be read or fetched. The message is for operators, and has no key. */
public final class KeySetException extends Exception {
  private static final long serialVersionUID = 1L;

  KeySetException(String message) {
    super(message);
  }
}
