package io.stillpoint.support.concurrent;

import java.util.Objects;

/** Reads the parts of an exception that may be absent. */
public final class Failures {
  private Failures() {}

  /** Returns the message, or the class name if there is none. */
  public static String message(Throwable failure) {
    return Objects.requireNonNullElseGet(failure.getMessage(), failure::toString);
  }

  /** Returns the cause of a wrapper, or the wrapper itself if there is none. */
  public static Throwable cause(Throwable wrapper) {
    return Objects.requireNonNullElse(wrapper.getCause(), wrapper);
  }
}
