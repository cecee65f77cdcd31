package io.stillpoint.migration;

/** Reports, for the operator, why the source of a migration could not be read or followed. */
final class SourceException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Takes the place of DynamoDB's error type if there was no response. */
  static final String NO_ANSWER = "NoAnswer";

  /** Takes the place of the error type if the source has rejected its own LastEvaluatedKey. */
  static final String CURSOR_REFUSED = "CursorRefused";

  /** Takes the place of the error type if the migration itself has found the problem. */
  private static final String NO_ERROR_TYPE = "";

  /** The kinds of failure, from the least to the most important. */
  private enum Severity {
    SOURCE_RETRYABLE,
    SOURCE_FATAL,
    /**
     * A write to the local table failed, but may still be applied later. The job must learn of it,
     * to raise the table's revision before it writes again.
     */
    LOCAL_WRITE
  }

  private final String type;
  private final boolean fatal;

  SourceException(String type, String message, boolean fatal) {
    super(message, null, false, false);
    this.type = type;
    this.fatal = fatal;
  }

  /** Creates a failure that no retry can repair, and that therefore stops the migration. */
  static SourceException fatal(String message) {
    return new SourceException(NO_ERROR_TYPE, message, true);
  }

  static SourceException unanswered(String message) {
    return new SourceException(NO_ANSWER, message, false);
  }

  /** Ranks the failures of calls that ran at once. Only the highest is reported. */
  @SuppressWarnings("EnumOrdinal")
  static int severity(RuntimeException failure) {
    if (failure instanceof SourceException source) {
      return (source.isFatal() ? Severity.SOURCE_FATAL : Severity.SOURCE_RETRYABLE).ordinal();
    }
    return Severity.LOCAL_WRITE.ordinal();
  }

  /** Returns whether the source answered with this DynamoDB error. */
  boolean is(String errorType) {
    return type.equals(errorType);
  }

  boolean isFatal() {
    return fatal;
  }
}
