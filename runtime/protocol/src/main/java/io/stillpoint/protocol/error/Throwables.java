package io.stillpoint.protocol.error;

import java.util.Objects;

/**
 * Reads the parts of an exception that may be absent.
 *
 * <p>{@code Failures} in the module {@code backend-support} is the same, because neither module may
 * depend on the other. Code that can see both, as the engine and its features do, uses this class.
 */
public final class Throwables {
  private Throwables() {}

  /** Returns the message, or the class name if there is none. */
  public static String message(Throwable failure) {
    return Objects.requireNonNullElseGet(failure.getMessage(), failure::toString);
  }

  /** Returns the cause of a wrapper, or the wrapper itself if there is none. */
  public static Throwable cause(Throwable wrapper) {
    return Objects.requireNonNullElse(wrapper.getCause(), wrapper);
  }
}
