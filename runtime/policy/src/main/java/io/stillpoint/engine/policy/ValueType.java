package io.stillpoint.engine.policy;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * How a family of condition operators reads the values of policies and requests.
 *
 * @param example completes the remedy "Write ..."
 * @param reader returns nothing for text of another type
 */
record ValueType<T>(String example, Function<String, Optional<T>> reader) {
  private static final Pattern DECIMAL =
      Pattern.compile("[+-]?[0-9]{1,200}(\\.[0-9]{1,200})?([eE][+-]?[0-9]{1,3})?");

  /** Four digits are refused, because they could also be a year. */
  private static final Pattern EPOCH_SECONDS = Pattern.compile("[0-9]{1,3}|[0-9]{5,12}");

  static final ValueType<String> STRING = new ValueType<>("a string", Optional::of);
  static final ValueType<String> BOOLEAN = new ValueType<>("true or false", ValueType::readBoolean);
  static final ValueType<BigDecimal> NUMBER =
      new ValueType<>("a number such as 2.5", ValueType::readNumber);
  static final ValueType<Instant> DATE =
      new ValueType<>("a time such as 2030-01-31T12:00:00Z", ValueType::readDate);
  static final ValueType<IpRange> ADDRESS =
      new ValueType<>("a range such as 192.0.2.0/24", IpRange::parse);
  static final ValueType<ByteBuffer> BINARY = new ValueType<>("Base64", ValueType::readBinary);

  T parse(Element element) {
    return reader
        .apply(element.text())
        .orElseThrow(() ->
            element.refuse("the operator cannot compare " + element.text(), "Write " + example));
  }

  private static Optional<String> readBoolean(String text) {
    return Optional.of(text.toLowerCase(Locale.ROOT))
        .filter(word -> word.equals("true") || word.equals("false"));
  }

  private static Optional<BigDecimal> readNumber(String text) {
    return DECIMAL.matcher(text).matches() ? Optional.of(new BigDecimal(text)) : Optional.empty();
  }

  private static Optional<Instant> readDate(String text) {
    try {
      if (text.contains("T")) {
        return Optional.of(OffsetDateTime.parse(text).toInstant());
      }
      return Optional.of(
          EPOCH_SECONDS.matcher(text).matches()
              ? Instant.ofEpochSecond(Long.parseLong(text))
              : LocalDate.parse(text).atStartOfDay(ZoneOffset.UTC).toInstant());
    } catch (DateTimeException e) {
      return Optional.empty();
    }
  }

  private static Optional<ByteBuffer> readBinary(String text) {
    try {
      return Optional.of(ByteBuffer.wrap(Base64.getDecoder().decode(text)));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}
