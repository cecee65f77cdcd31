package io.stillpoint.triggers;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.triggers.admin.Triggers.Definition;
import java.io.IOException;
import java.util.concurrent.TimeoutException;

/** Carries an event to a function. Implementations are thread-safe. */
@FunctionalInterface
public interface FunctionTransport {
  /**
   * An HTTP response.
   *
   * @param functionError whether it has the header {@code X-Amz-Function-Error}
   */
  record Reply(int status, boolean functionError, Bytes body) {}

  /**
   * Posts an event, and waits for the whole response.
   *
   * @throws java.io.EOFException if a connection was made, but ended without a response
   * @throws IOException if there is no response for another reason. The message has no secret
   * @throws TimeoutException if the function has taken longer than the definition allows
   */
  Reply post(Definition target, Bytes event)
      throws IOException, TimeoutException, InterruptedException;
}
