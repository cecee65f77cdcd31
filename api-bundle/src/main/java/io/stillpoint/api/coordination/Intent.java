package io.stillpoint.api.coordination;

import io.stillpoint.api.bytes.Bytes;
import java.util.Objects;

/**
 * The durable record of a multi-step operation, from which any server can finish it after a crash.
 *
 * @param key the idempotency key, which identifies the operation
 * @param scope the resource it holds exclusively while active, such as {@code
 *     table/000000000000/Music}
 * @param kind the operation type, such as {@code CreateTable}
 * @param payload the data needed to resume the operation
 * @param active false once completed
 * @param result the value passed to {@link Intents#complete}; empty while active
 */
public record Intent(
    String key, String scope, String kind, Bytes payload, boolean active, Bytes result) {
  public Intent {
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(scope, "scope");
    Objects.requireNonNull(kind, "kind");
    Objects.requireNonNull(payload, "payload");
    Objects.requireNonNull(result, "result");
  }
}
