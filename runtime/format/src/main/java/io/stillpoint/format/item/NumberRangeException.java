package io.stillpoint.format.item;

/** Thrown when a number exceeds DynamoDB's precision or range. */
public final class NumberRangeException extends ArithmeticException {
  private static final long serialVersionUID = 1L;

  /** The limit that was exceeded. */
  public enum Reason {
    /** More than 38 significant digits. */
    PRECISION,
    /** Magnitude of 1E126 or more. */
    OVERFLOW,
    /** Nonzero magnitude below 1E-130. */
    UNDERFLOW
  }

  private final Reason reason;

  public NumberRangeException(Reason reason) {
    super("number out of range: " + reason);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }
}
