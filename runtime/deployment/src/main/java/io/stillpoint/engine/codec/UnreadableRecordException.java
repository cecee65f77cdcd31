package io.stillpoint.engine.codec;

import io.stillpoint.format.table.UnsupportedFormatException;
import java.util.Optional;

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

  UnreadableRecordException(String kind, UnsupportedFormatException cause) {
    super(cause.messageAbout("The stored " + kind), cause);
    reason = "it has another format";
  }

  /** Returns the refusal of the record's format, or empty if the record is damaged. */
  public Optional<UnsupportedFormatException> unsupportedFormat() {
    return Optional.ofNullable((UnsupportedFormatException) getCause());
  }

  /**
   * Returns the cause as a clause, such as "the field 'files.0.path' is missing", for a caller that
   * can name the record more exactly.
   */
  public String reason() {
    return reason;
  }
}
