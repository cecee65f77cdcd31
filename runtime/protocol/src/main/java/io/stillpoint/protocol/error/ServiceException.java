package io.stillpoint.protocol.error;

import io.stillpoint.format.item.Strings;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A DynamoDB API error. Any layer of the engine may throw it, and the dispatcher converts it to a
 * response.
 *
 * <p>Status 400 means that the request is at fault, 500 that the outcome is unknown, and 503 that
 * the request was not applied and can be retried (DDB-12). The exception has no stack trace because
 * it is an expected result.
 */
public class ServiceException extends RuntimeException implements ClientMessages.Source {
  private static final long serialVersionUID = 1L;

  /** A message can quote a whole request, and is copied to the response and to several logs. */
  private static final int MAX_MESSAGE_CHARACTERS = 64 * 1024;

  private final ErrorType type;

  private final String clientMessage;

  /** Creates an error whose message clients may read. It must not quote a backend or a store. */
  public ServiceException(ErrorType type, String message) {
    this(type, message, message);
  }

  /** Creates an error with one message for the log and the shell, and another for clients. */
  public ServiceException(ErrorType type, String message, String clientMessage) {
    this(type, message, clientMessage, null);
  }

  private ServiceException(
      ErrorType type, String message, String clientMessage, @Nullable Throwable cause) {
    super(Strings.abbreviate(message, MAX_MESSAGE_CHARACTERS), cause, false, false);
    this.type = Objects.requireNonNull(type, "type");
    this.clientMessage = Strings.abbreviate(clientMessage, MAX_MESSAGE_CHARACTERS);
  }

  /** Creates an internal server error. Clients read its message, and only operators its cause. */
  public static ServiceException internal(Throwable cause, String message) {
    return new ServiceException(ErrorType.INTERNAL_SERVER_ERROR, message, message, cause);
  }

  /** Converts a failure to an error, keeping its messages for operators and clients apart. */
  public static ServiceException of(ErrorType type, RuntimeException failure) {
    return new ServiceException(
        type, Throwables.message(failure), ClientMessages.summarize(failure));
  }

  @Override
  public String clientMessage() {
    return clientMessage;
  }

  public ErrorType type() {
    return type;
  }

  /**
   * Returns whether an outdated table definition could have caused this error. If so, the engine
   * reloads the definition before it reports the error.
   */
  public boolean dependsOnDefinition() {
    return type == ErrorType.VALIDATION;
  }

  /** Returns whether the request was not applied and can be retried. */
  public boolean isRetryable() {
    return type == ErrorType.SERVICE_UNAVAILABLE;
  }

  /** Creates a {@code ValidationException} error. */
  public static ServiceException validation(String message) {
    return new ServiceException(ErrorType.VALIDATION, message);
  }

  /**
   * Creates a {@code ValidationException} with the prefix that most of DynamoDB's messages share.
   */
  public static ServiceException invalidParameter(String detail) {
    return validation("One or more parameter values were invalid: " + detail);
  }
}
