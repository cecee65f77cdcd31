package io.stillpoint.triggers;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonFields;
import io.stillpoint.server.audit.UntrustedText;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;

/**
 * A function's own account of a failure. Either part can be empty, and the message can quote items.
 */
record FunctionError(String type, String message) {
  static final FunctionError NONE = new FunctionError("", "");

  private static final int MAX_TYPE_LENGTH = 80;
  private static final int MAX_MESSAGE_LENGTH = 400;
  private static final Set<String> TRACES = Set.of("stackTrace", "trace", "stack");
  private static final Set<String> MEMBERS =
      Set.of("errorType", "errorMessage", "requestId", "cause", "causes");

  /**
   * Recognizes the error of a Lambda runtime (Lambda Developer Guide, "Using the Lambda runtime API
   * for custom runtimes"). Amazon's Runtime Interface Emulator sends it with status 200 and no
   * header, so only its shape tells it from a result that has a member such as {@code
   * errorMessage}.
   */
  static Optional<FunctionError> find(String body) {
    if (body.startsWith("Task timed out")) {
      return Optional.of(new FunctionError("Sandbox.Timedout", body));
    }
    try {
      return body.startsWith("{")
          ? find(JsonFields.parse(Bytes.utf8(body)).object())
          : Optional.empty();
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private static Optional<FunctionError> find(Json.Obj body) {
    var error = new FunctionError(text(body, "errorType"), text(body, "errorMessage"));
    Set<String> names = body.members().keySet();
    boolean hasBoth = !error.type.isEmpty() && !error.message.isEmpty();
    boolean hasShape = MEMBERS.containsAll(names) || !Collections.disjoint(names, TRACES);
    return hasBoth || (hasShape && !error.equals(NONE)) ? Optional.of(error) : Optional.empty();
  }

  private static String text(Json.Obj body, String name) {
    return body.get(name) instanceof Json.Str text ? text.value() : "";
  }

  /** Makes each part one short line, without control characters or the request's bearer token. */
  FunctionError sanitized(Optional<String> token) {
    return new FunctionError(
        sanitize(type, token, MAX_TYPE_LENGTH), sanitize(message, token, MAX_MESSAGE_LENGTH));
  }

  private static String sanitize(String text, Optional<String> token, int maxLength) {
    return UntrustedText.toLine(
        token.map(secret -> text.replace(secret, "***")).orElse(text), maxLength);
  }

  /** Returns a line such as "TypeError: x is undefined", which is empty for {@link #NONE}. */
  String summary() {
    return type.isEmpty() || message.isEmpty() ? type + message : type + ": " + message;
  }
}
