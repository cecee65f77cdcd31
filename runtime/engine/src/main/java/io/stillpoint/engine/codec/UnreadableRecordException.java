package io.stillpoint.engine.codec;

/**
 * Reports a stored record that is damaged or has an unknown format. The message names the kind of
 * record and the field, but not the field's value, which may be a secret.
 */
public final class UnreadableRecordException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  private final String reason;

  UnreadableRecordException(String kind, String reason) {
    super("Cannot read the stored " + kind + ": " + reason + ".");
    this.reason = reason;
  }

  /**
   * Returns the cause as a clause, such as "the field 'files.0.path' is missing", for a caller that
   * can name the record more exactly.
   */
  public String reason() {
    return reason;
  }
}
