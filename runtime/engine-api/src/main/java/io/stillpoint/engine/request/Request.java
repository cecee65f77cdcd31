package io.stillpoint.engine.request;

import io.stillpoint.api.bytes.Bytes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A DynamoDB request, independent of its transport.
 *
 * @param caller the sender; a transport passes one that is not authenticated
 * @param operation the name that follows the service prefix in the target header; not validated
 * @param body the JSON body as sent, which the envelope may declare compressed; not validated
 * @param id the request ID, which appears in the response and in logs
 * @param envelope carries the signature; null if there is none to verify
 */
public record Request(
    Caller caller, String operation, Bytes body, String id, @Nullable Envelope envelope) {
  public Request {
    Objects.requireNonNull(caller, "caller");
    Objects.requireNonNull(operation, "operation");
    Objects.requireNonNull(body, "body");
    Objects.requireNonNull(id, "id");
  }

  /** Creates a request without a signature. */
  public Request(Caller caller, String operation, Bytes body, String id) {
    this(caller, operation, body, id, null);
  }

  /** See {@link Envelope#isForm}. */
  public boolean isForm() {
    return envelope != null && envelope.isForm();
  }

  /** Returns a copy from the given caller, without the signature. */
  public Request authenticatedAs(Caller verified) {
    return new Request(verified, operation, body, id);
  }

  /**
   * Returns a copy with an empty body, so that a large body can be garbage collected after parsing.
   */
  public Request withoutBody() {
    return new Request(caller, operation, Bytes.EMPTY, id);
  }
}
