package io.stillpoint.engine.request;

import java.util.List;

/**
 * The parts of an HTTP POST to the root path, other than its body, that the engine needs.
 * Implementations may be read from any thread.
 */
public interface Envelope {
  /** Returns the query string as sent, without the question mark; empty if there is none. */
  String query();

  /**
   * Returns a header's values in the order sent, with one character per byte. The name is not
   * case-sensitive.
   */
  List<String> headers(String name);

  /**
   * Returns whether the listener is on a loopback address. No other listener serves an unsigned
   * request, except with {@code --no-auth}.
   */
  boolean isLoopback();

  /** Returns whether the body is a form for STS, which names its own operation and gets XML. */
  default boolean isForm() {
    return false;
  }

  /**
   * Tells the transport that the signature is valid, or that none is needed. Called before the
   * reply, on any thread. Must not block.
   */
  default void onAuthenticated() {}

  /**
   * Runs a short task exactly once, on the thread that will write the response, and so after the
   * same wait. If the transport has stopped, the caller runs the task. Must not block.
   */
  default void runOnResponseThread(Runnable task) {
    task.run();
  }

  /** Returns the size to which a compressed body may inflate. The default is DynamoDB's limit. */
  default int maxBodyBytes() {
    return 16 << 20;
  }
}
