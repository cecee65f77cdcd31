package io.stillpoint.server.config;

import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The state of the DynamoDB endpoint. Each bundle has its own copy of this type, so the endpoint's
 * service publishes the name.
 */
public enum EndpointStatus {
  /** The engine does not know yet whether access keys protect the address. */
  WAITING,

  /** The server accepts requests. */
  LISTENING,

  /** The server still accepts requests, but is about to stop. */
  DRAINING,

  /** The listener could not start. */
  FAILED,

  /** The property is missing, or has a value that this version does not know. */
  UNKNOWN;

  /** The name of the service property. */
  public static final String PROPERTY = "stillpoint.http.status";

  /** Reads the status from the properties of the endpoint's service. */
  public static EndpointStatus of(Function<String, ?> properties) {
    Object value = properties.apply(PROPERTY);
    return Stream.of(values()).filter(each -> each.name().equals(value)).findAny().orElse(UNKNOWN);
  }
}
