package io.stillpoint.tck.history.load;

import io.stillpoint.tck.history.Outcome;
import io.stillpoint.tck.history.check.TableModel;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.model.CancellationReason;
import software.amazon.awssdk.services.dynamodb.model.ConditionalCheckFailedException;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.TransactionCanceledException;

/** Classifies SDK exceptions by whether the operation may have taken effect. */
final class SdkOutcomes {
  private static final String CONDITION_FAILED = "ConditionalCheckFailed";

  /** Error codes of HTTP 400 responses that reject a valid request temporarily. */
  private static final Set<String> RETRYABLE_CODES =
      Set.of(
          "ProvisionedThroughputExceededException",
          "RequestLimitExceeded",
          "ThrottlingException",
          "TransactionConflictException");

  private SdkOutcomes() {}

  /**
   * Converts an exception to an outcome.
   *
   * @throws SdkException the given exception, if it indicates a mistake in the test
   */
  static Outcome of(TableModel table, SdkException e) {
    if (e instanceof ConditionalCheckFailedException failure) {
      return Outcome.ConditionFailed.withItem(SdkItems.image(table, failure.item()));
    }
    if (e instanceof TransactionCanceledException canceled) {
      return fromCancellation(table, canceled);
    }
    if (e instanceof DynamoDbException service) {
      return fromErrorResponse(service);
    }
    if (e instanceof SdkClientException && isConnectFailure(e)) {
      return new Outcome.NotApplied("not sent: " + e.getMessage());
    }
    return new Outcome.Unknown(e.getClass().getSimpleName() + ": " + e.getMessage());
  }

  private static Outcome fromCancellation(TableModel table, TransactionCanceledException e) {
    List<CancellationReason> reasons = e.cancellationReasons();
    if (reasons.stream().noneMatch(r -> CONDITION_FAILED.equals(r.code()))) {
      return new Outcome.NotApplied(
          "canceled: " + reasons.stream().map(CancellationReason::code).toList());
    }
    List<Outcome.Part> parts = new ArrayList<>();
    for (CancellationReason reason : reasons) {
      boolean failed = CONDITION_FAILED.equals(reason.code());
      parts.add(new Outcome.Part(failed, failed ? SdkItems.image(table, reason.item()) : null));
    }
    return new Outcome.ConditionFailed(parts);
  }

  private static Outcome fromErrorResponse(DynamoDbException e) {
    String code = e.awsErrorDetails() == null ? "" : e.awsErrorDetails().errorCode();
    if (e.statusCode() == 503 || RETRYABLE_CODES.contains(code)) {
      return new Outcome.NotApplied(e.statusCode() + " " + code + ": " + message(e));
    }
    if (e.statusCode() >= 500) {
      return new Outcome.Unknown(e.statusCode() + " " + code + ": " + message(e));
    }
    throw e;
  }

  private static String message(DynamoDbException e) {
    return e.awsErrorDetails() == null ? "" : e.awsErrorDetails().errorMessage();
  }

  /** Returns whether connecting failed, in which case the request was never sent. */
  private static boolean isConnectFailure(Throwable e) {
    for (Throwable cause = e; cause != null; cause = cause.getCause()) {
      // The HTTP client's ConnectTimeoutException does not extend ConnectException.
      if (cause instanceof ConnectException
          || cause.getClass().getSimpleName().equals("ConnectTimeoutException")) {
        return true;
      }
    }
    return false;
  }
}
