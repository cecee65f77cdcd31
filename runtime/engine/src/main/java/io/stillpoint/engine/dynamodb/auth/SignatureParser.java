package io.stillpoint.engine.dynamodb.auth;

import io.stillpoint.engine.request.Envelope;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Reads a signature from the Authorization header or the query string. Errors never quote the
 * request, in which a client may have put its secret by mistake.
 */
final class SignatureParser {
  private static final Duration MAX_LIFETIME = Duration.ofDays(7);
  private static final int CREDENTIAL_ELEMENTS = 5;

  private SignatureParser() {}

  /**
   * Parses the signature in an envelope, which may be null.
   *
   * @throws ServiceException if the signature is missing or malformed
   */
  static RequestSignature parse(@Nullable Envelope envelope) {
    if (envelope != null) {
      QueryString query = QueryString.parse(envelope.query());
      String authorization = header(envelope, "authorization");
      boolean presigned = query.get("X-Amz-Algorithm") != null;
      if (presigned && authorization != null) {
        throw new ServiceException(
            ErrorType.INVALID_SIGNATURE,
            "Found both 'X-Amz-Algorithm' as a query-string param and 'Authorization' as HTTP header.");
      }
      if (presigned) {
        return fromQuery(query);
      }
      if (authorization != null && authorization.startsWith(RequestSignature.ALGORITHM)) {
        return signature(
            field(authorization, "Credential="),
            field(authorization, "SignedHeaders="),
            field(authorization, "Signature="),
            timestamp(envelope),
            RequestSignature.MAX_CLOCK_SKEW,
            query);
      }
    }
    throw new ServiceException(
        ErrorType.MISSING_AUTHENTICATION_TOKEN, "Request is missing Authentication Token");
  }

  private static RequestSignature fromQuery(QueryString query) {
    if (!parameter(query, "X-Amz-Algorithm").equals(RequestSignature.ALGORITHM)) {
      throw incomplete("X-Amz-Algorithm only supports " + RequestSignature.ALGORITHM + ".");
    }
    String expires = query.get("X-Amz-Expires");
    if (expires != null
        && (!expires.matches("[1-9][0-9]{0,8}")
            || Long.parseLong(expires) > MAX_LIFETIME.toSeconds())) {
      throw incomplete("X-Amz-Expires must be from 1 to " + MAX_LIFETIME.toSeconds() + " seconds.");
    }
    return signature(
        parameter(query, "X-Amz-Credential"),
        parameter(query, "X-Amz-SignedHeaders"),
        parameter(query, QueryString.SIGNATURE),
        parameter(query, "X-Amz-Date"),
        expires == null
            ? RequestSignature.MAX_CLOCK_SKEW
            : Duration.ofSeconds(Long.parseLong(expires)),
        query);
  }

  private static RequestSignature signature(
      String credential,
      String signedHeaders,
      String value,
      String timestamp,
      Duration lifetime,
      QueryString query) {
    String[] elements = credential.split("/", -1);
    if (elements.length != CREDENTIAL_ELEMENTS) {
      throw incomplete(
          "Credential must have exactly 5 slash-delimited elements, e.g. keyid/date/region/service/term.");
    }
    String[] names = signedHeaders.toLowerCase(Locale.ROOT).split(";", -1);
    for (int i = 1; i < names.length; i++) {
      // Repeating the name of a large header would multiply the text to hash.
      if (names[i - 1].compareTo(names[i]) >= 0) {
        throw incomplete("SignedHeaders must be sorted and must not repeat a name.");
      }
    }
    return new RequestSignature(
        elements[0],
        credential.substring(elements[0].length() + 1),
        timestamp,
        time(timestamp),
        lifetime,
        Arrays.asList(names),
        query.canonical(),
        value);
  }

  private static String field(String authorization, String prefix) {
    int start = authorization.indexOf(prefix);
    if (start < 0) {
      throw incomplete(
          "Authorization header requires '" + prefix.replace("=", "") + "' parameter.");
    }
    int end = authorization.indexOf(',', start);
    return authorization
        .substring(start + prefix.length(), end < 0 ? authorization.length() : end)
        .trim();
  }

  private static String parameter(QueryString query, String name) {
    String value = query.get(name);
    if (value == null || value.isEmpty()) {
      throw incomplete(
          "AWS query-string parameters must include '"
              + name
              + "'. Re-examine the query-string parameters.");
    }
    return value;
  }

  private static String timestamp(Envelope envelope) {
    String timestamp = header(envelope, "x-amz-date");
    if (timestamp != null) {
      return timestamp;
    }
    String date = header(envelope, "date");
    if (date == null) {
      throw incomplete(
          "Authorization header requires existence of either a 'X-Amz-Date' or a 'Date' header.");
    }
    try {
      return RequestSignature.TIMESTAMP.format(
          DateTimeFormatter.RFC_1123_DATE_TIME.parse(date, Instant::from));
    } catch (DateTimeException e) {
      // The Date header may also have the format of X-Amz-Date.
      return date;
    }
  }

  /**
   * Parses YYYYMMDD'T'HHMMSS'Z' by position, which spares each request a DateTimeFormatter's
   * allocations.
   */
  private static Instant time(String text) {
    try {
      if (text.length() == 16 && text.charAt(8) == 'T' && text.charAt(15) == 'Z') {
        int date = Integer.parseUnsignedInt(text, 0, 8, 10);
        int time = Integer.parseUnsignedInt(text, 9, 15, 10);
        return LocalDateTime.of(
                date / 10_000,
                date / 100 % 100,
                date % 100,
                time / 10_000,
                time / 100 % 100,
                time % 100)
            .toInstant(ZoneOffset.UTC);
      }
    } catch (NumberFormatException | DateTimeException e) {
      // Reported below.
    }
    throw incomplete("Date must be in ISO-8601 'basic format'.");
  }

  private static @Nullable String header(Envelope envelope, String name) {
    List<String> values = envelope.headers(name);
    return values.isEmpty() ? null : values.get(0);
  }

  private static ServiceException incomplete(String message) {
    return new ServiceException(ErrorType.INCOMPLETE_SIGNATURE, message);
  }
}
