package io.stillpoint.protocol.error;

/**
 * The errors of the DynamoDB API ("Error handling" in the Amazon DynamoDB Developer Guide), each
 * with its HTTP status and the {@code __type} that SDKs map to an exception class.
 */
public enum ErrorType {
  VALIDATION(400, "com.amazon.coral.validate#ValidationException"),
  SERIALIZATION(400, "com.amazon.coral.service#SerializationException"),
  UNKNOWN_OPERATION(400, "com.amazon.coral.service#UnknownOperationException"),
  MISSING_AUTHENTICATION_TOKEN(400, "com.amazon.coral.service#MissingAuthenticationTokenException"),
  INCOMPLETE_SIGNATURE(400, "com.amazon.coral.service#IncompleteSignatureException"),
  INVALID_SIGNATURE(400, "com.amazon.coral.service#InvalidSignatureException"),
  UNRECOGNIZED_CLIENT(400, "com.amazon.coral.service#UnrecognizedClientException"),
  EXPIRED_TOKEN(400, "com.amazon.coral.service#ExpiredTokenException"),
  ACCESS_DENIED(400, "com.amazon.coral.service#AccessDeniedException"),
  RESOURCE_NOT_FOUND(400, "com.amazonaws.dynamodb.v20120810#ResourceNotFoundException"),
  TABLE_NOT_FOUND(400, "com.amazonaws.dynamodb.v20120810#TableNotFoundException"),
  CONTINUOUS_BACKUPS_UNAVAILABLE(
      400, "com.amazonaws.dynamodb.v20120810#ContinuousBackupsUnavailableException"),
  POINT_IN_TIME_RECOVERY_UNAVAILABLE(
      400, "com.amazonaws.dynamodb.v20120810#PointInTimeRecoveryUnavailableException"),
  INVALID_RESTORE_TIME(400, "com.amazonaws.dynamodb.v20120810#InvalidRestoreTimeException"),
  INVALID_EXPORT_TIME(400, "com.amazonaws.dynamodb.v20120810#InvalidExportTimeException"),
  EXPIRED_ITERATOR(400, "com.amazonaws.dynamodb.v20120810#ExpiredIteratorException"),
  TRIMMED_DATA_ACCESS(400, "com.amazonaws.dynamodb.v20120810#TrimmedDataAccessException"),
  GLOBAL_TABLE_NOT_FOUND(400, "com.amazonaws.dynamodb.v20120810#GlobalTableNotFoundException"),
  POLICY_NOT_FOUND(400, "com.amazonaws.dynamodb.v20120810#PolicyNotFoundException"),
  TABLE_IN_USE(400, "com.amazonaws.dynamodb.v20120810#TableInUseException"),
  TABLE_ALREADY_EXISTS(400, "com.amazonaws.dynamodb.v20120810#TableAlreadyExistsException"),
  BACKUP_NOT_FOUND(400, "com.amazonaws.dynamodb.v20120810#BackupNotFoundException"),
  BACKUP_IN_USE(400, "com.amazonaws.dynamodb.v20120810#BackupInUseException"),
  EXPORT_NOT_FOUND(400, "com.amazonaws.dynamodb.v20120810#ExportNotFoundException"),
  EXPORT_CONFLICT(400, "com.amazonaws.dynamodb.v20120810#ExportConflictException"),
  IMPORT_NOT_FOUND(400, "com.amazonaws.dynamodb.v20120810#ImportNotFoundException"),
  IMPORT_CONFLICT(400, "com.amazonaws.dynamodb.v20120810#ImportConflictException"),
  RESOURCE_IN_USE(400, "com.amazonaws.dynamodb.v20120810#ResourceInUseException"),
  LIMIT_EXCEEDED(400, "com.amazonaws.dynamodb.v20120810#LimitExceededException"),
  PROVISIONED_THROUGHPUT_EXCEEDED(
      400, "com.amazonaws.dynamodb.v20120810#ProvisionedThroughputExceededException"),
  THROTTLING(400, "com.amazon.coral.availability#ThrottlingException"),
  REQUEST_LIMIT_EXCEEDED(400, "com.amazonaws.dynamodb.v20120810#RequestLimitExceeded"),
  CONDITIONAL_CHECK_FAILED(400, "com.amazonaws.dynamodb.v20120810#ConditionalCheckFailedException"),
  DUPLICATE_ITEM(400, "com.amazonaws.dynamodb.v20120810#DuplicateItemException"),
  ITEM_COLLECTION_SIZE_LIMIT_EXCEEDED(
      400, "com.amazonaws.dynamodb.v20120810#ItemCollectionSizeLimitExceededException"),
  TRANSACTION_CANCELED(400, "com.amazonaws.dynamodb.v20120810#TransactionCanceledException"),
  TRANSACTION_CONFLICT(400, "com.amazonaws.dynamodb.v20120810#TransactionConflictException"),
  TRANSACTION_IN_PROGRESS(400, "com.amazonaws.dynamodb.v20120810#TransactionInProgressException"),
  IDEMPOTENT_PARAMETER_MISMATCH(
      400, "com.amazonaws.dynamodb.v20120810#IdempotentParameterMismatchException"),
  REQUEST_TOO_LARGE(413, "com.amazon.coral.service#RequestEntityTooLargeException"),
  /** The outcome is unknown, or the server has a defect. */
  INTERNAL_SERVER_ERROR(500, "com.amazonaws.dynamodb.v20120810#InternalServerError"),
  /** The request was not applied: overload, an unavailable backend, or persistent contention. */
  SERVICE_UNAVAILABLE(503, "com.amazonaws.dynamodb.v20120810#ServiceUnavailable");

  private final int status;
  private final String wireName;

  ErrorType(int status, String wireName) {
    this.status = status;
    this.wireName = wireName;
  }

  public int status() {
    return status;
  }

  /** Returns the value of {@code __type} in the error response. */
  public String wireName() {
    return wireName;
  }

  /** Returns the wire name without its namespace, such as {@code ValidationException}. */
  public String shortName() {
    return wireName.substring(wireName.indexOf('#') + 1);
  }

  /**
   * Returns the name of the response member for the text. DynamoDB capitalizes it for some errors.
   */
  public String messageMember() {
    return switch (this) {
      case SERIALIZATION,
          ACCESS_DENIED,
          TRANSACTION_CANCELED,
          TRANSACTION_IN_PROGRESS,
          IDEMPOTENT_PARAMETER_MISMATCH ->
          "Message";
      default -> "message";
    };
  }
}
