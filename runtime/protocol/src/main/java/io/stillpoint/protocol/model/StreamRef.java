package io.stillpoint.protocol.model;

import static io.stillpoint.protocol.validation.Constraint.maxLength;
import static io.stillpoint.protocol.validation.Constraint.minLength;
import static io.stillpoint.protocol.validation.Constraint.present;
import static io.stillpoint.protocol.validation.Shape.string;

import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.validation.Shape;
import org.jspecify.annotations.Nullable;

/** A request's reference to a stream, which may not exist. */
public record StreamRef(TableRef table, String label) {
  static final Shape.Member MEMBER = string("StreamArn", present(), minLength(37), maxLength(1024));
  private static final String SEPARATOR = "/stream/";

  /**
   * Parses a stream ARN.
   *
   * @throws ServiceException VALIDATION if the text has another form
   */
  static StreamRef of(String arn) {
    StreamRef stream = parse(arn);
    if (stream == null) {
      throw ServiceException.validation("Invalid StreamArn");
    }
    return stream;
  }

  /** Like {@link #of}, but returns null if the text has another form. */
  static @Nullable StreamRef parse(String arn) {
    TableRef table = TableRef.owning(arn);
    return table == null || !arn.startsWith(SEPARATOR, table.requested().length())
        ? null
        : new StreamRef(table, arn.substring(table.requested().length() + SEPARATOR.length()));
  }

  public String arn() {
    return table.requested() + SEPARATOR + label;
  }
}
