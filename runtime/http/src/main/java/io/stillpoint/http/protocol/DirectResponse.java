package io.stillpoint.http.protocol;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.request.Response;
import org.jspecify.annotations.Nullable;

/**
 * A response that the HTTP layer produces without calling the engine: a protocol error, an overload
 * error or the health response.
 *
 * @param response the status and body
 * @param type the body's content type
 * @param close whether to close the connection afterwards, as when its remaining input is unusable
 */
public record DirectResponse(Response response, MediaType type, boolean close) {
  private static final String DYNAMODB = "com.amazonaws.dynamodb.v20120810#";
  private static final String CORAL = "com.amazon.coral.service#";

  /** DynamoDB's body for a non-API request, including the trailing line feed. */
  private static final Bytes UNKNOWN_OPERATION = Bytes.utf8("<UnknownOperationException/>\n");

  /** Returns DynamoDB's 404 for a request that is not a JSON POST to the root path. */
  public static DirectResponse notAnApiRequest() {
    return new DirectResponse(new Response(404, UNKNOWN_OPERATION), MediaType.NONE, false)
        .withReason(
            "The API takes only a POST to the path /, with the Content-Type application/x-amz-json-1.0.");
  }

  /** Returns DynamoDB's error for a missing or malformed X-Amz-Target header. */
  public static DirectResponse unknownOperation(MediaType type) {
    Bytes body = Bytes.utf8("{\"__type\":\"" + CORAL + "UnknownOperationException\"}");
    return new DirectResponse(new Response(400, body), type, false)
        .withReason("The X-Amz-Target header is missing, or names no operation of DynamoDB.");
  }

  /** Returns DynamoDB Local's error for a call to another AWS service. Tools test for its code. */
  public static DirectResponse invalidAction() {
    return json(
        400,
        DYNAMODB + "InvalidAction",
        "The request is for another AWS service. Stillpoint serves DynamoDB and its streams.",
        MediaType.JSON_1_0,
        false);
  }

  /** Returns DynamoDB's response to GET /, including the trailing space. */
  public static DirectResponse healthy(String region) {
    Bytes body = Bytes.utf8("healthy: dynamodb." + region + ".amazonaws.com ");
    return new DirectResponse(new Response(200, body), MediaType.NONE, false);
  }

  /** Returns the 400 that tools wait for: DynamoDB Local takes a probe for an unsigned request. */
  public static DirectResponse healthyLocal() {
    return json(
        400,
        DYNAMODB + "MissingAuthenticationToken",
        "Stillpoint is ready. Call this endpoint with an AWS SDK or the AWS CLI.",
        MediaType.JSON_1_0,
        false);
  }

  /** Returns DynamoDB's empty 413 for an oversized body. */
  public static DirectResponse tooLarge() {
    return new DirectResponse(new Response(413, Bytes.EMPTY), MediaType.NONE, true)
        .withReason("The body is larger than the server accepts.");
  }

  /** Returns a 503, which guarantees that the request was not applied and can be retried. */
  public static DirectResponse unavailable(MediaType type, String message) {
    return type == MediaType.QUERY
        ? xml(503, "ServiceUnavailable", message)
        : json(503, DYNAMODB + "ServiceUnavailable", message, type, false);
  }

  /** Returns a 500, which means that the request may or may not have been applied. */
  public static DirectResponse internal(MediaType type, String message) {
    return type == MediaType.QUERY
        ? xml(500, "InternalFailure", message)
        : json(500, DYNAMODB + "InternalServerError", message, type, false);
  }

  /** Returns a 403 for a Host or Origin header that is not allowed. */
  public static DirectResponse forbidden(String message) {
    return json(403, CORAL + "AccessDeniedException", message, MediaType.JSON_1_0, false);
  }

  /** Returns an error for malformed or oversized HTTP, which also closes the connection. */
  public static DirectResponse badHttp(int status, String message) {
    return json(status, CORAL + "SerializationException", message, MediaType.JSON_1_0, true);
  }

  /** Removes the body for a HEAD request; the client would read it as the next response. */
  public DirectResponse withoutBody() {
    return new DirectResponse(new Response(response.status(), Bytes.EMPTY), type, close)
        .withReason(response.reason());
  }

  /** Replaces the {@linkplain Response#reason reason for the log}. */
  public DirectResponse withReason(@Nullable String reason) {
    return new DirectResponse(response.withReason(reason), type, close);
  }

  /** Returns a server's fault as STS reports it. The message must need no escaping. */
  private static DirectResponse xml(int status, String code, String message) {
    String body =
        "<ErrorResponse><Error><Type>Receiver</Type><Code>%s</Code><Message>%s</Message></Error></ErrorResponse>"
            .formatted(code, message);
    return new DirectResponse(new Response(status, Bytes.utf8(body)), MediaType.QUERY, false)
        .withReason(message);
  }

  private static DirectResponse json(
      int status, String errorType, String message, MediaType type, boolean close) {
    StringBuilder text = new StringBuilder(96 + message.length());
    text.append("{\"__type\":\"").append(errorType);
    // DynamoDB capitalizes this member in the errors of its RPC framework.
    text.append(errorType.startsWith(CORAL) ? "\",\"Message\":\"" : "\",\"message\":\"");
    for (int i = 0; i < message.length(); i++) {
      char c = message.charAt(i);
      if (c == '"' || c == '\\') {
        text.append('\\').append(c);
      } else if (c >= ' ' && c <= '~') {
        text.append(c);
      } else {
        text.append(String.format("\\u%04x", (int) c));
      }
    }
    return new DirectResponse(
            new Response(status, Bytes.utf8(text.append("\"}").toString())), type, close)
        .withReason(message);
  }
}
