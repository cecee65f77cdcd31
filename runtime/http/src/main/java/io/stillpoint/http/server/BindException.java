package io.stillpoint.http.server;

/** Signals that the listener cannot bind. The message tells the operator why and what to do. */
public final class BindException extends Exception {
  private static final long serialVersionUID = 1L;

  BindException(String message, Throwable cause) {
    super(message, cause);
  }
}
