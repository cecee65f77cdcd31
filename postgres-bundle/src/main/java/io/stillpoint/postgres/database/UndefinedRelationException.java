package io.stillpoint.postgres.database;

/**
 * Signals that a statement referred to a missing relation and its transaction was rolled back. The
 * caller must check whether the table or index has been deleted.
 */
public final class UndefinedRelationException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  UndefinedRelationException(Throwable cause) {
    super(cause.getMessage(), cause);
  }
}
