package io.stillpoint.engine.dynamodb.auth;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.request.Envelope;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;

/**
 * A request's signature, not yet verified. See "Create a signed AWS API request" in the IAM User
 * Guide.
 *
 * @param keyId empty unless the credential has five elements, since it might be part of a secret
 * @param scope {@code DATE/REGION/SERVICE/aws4_request}
 * @param timestamp the signing time in ISO 8601 basic format
 * @param time the parsed timestamp
 * @param lifetime how long after the signing time the signature is accepted
 * @param canonicalQuery the query string in the form that is signed
 * @param value the signature in hexadecimal
 */
record RequestSignature(
    String algorithm,
    String keyId,
    String scope,
    String timestamp,
    Instant time,
    Duration lifetime,
    List<String> signedHeaders,
    String canonicalQuery,
    String value) {
  static final String ALGORITHM = "AWS4-HMAC-SHA256";
  static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(15);
  static final DateTimeFormatter TIMESTAMP =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
  private static final int DATE_LENGTH = "YYYYMMDD".length();

  /** Returns the region in the scope, or an empty string if the credential is incomplete. */
  String region() {
    return scope.isEmpty() ? "" : scope.split("/", -1)[1];
  }

  void checkForm() {
    if (!signedHeaders.contains("host")) {
      throw invalid("'Host' must be a 'SignedHeader' in the AWS Authorization.");
    }
    if (!algorithm.equals(ALGORITHM)) {
      throw SignatureParser.incomplete(
          "Unsupported AWS 'algorithm' (only " + ALGORITHM + " for now).");
    }
    if (scope.isEmpty()) {
      throw SignatureParser.incomplete(
          "Credential must have exactly 5 slash-delimited elements, e.g. keyid/date/region/service/term.");
    }
  }

  /** Any region is accepted, since keys belong to one deployment. */
  void checkScope(Service service) {
    StringJoiner faults = new StringJoiner(" ");
    if (!service.isNamedIn(scope)) {
      faults.add("Credential should be scoped to correct service: '" + service + "'.");
    }
    if (!scope.endsWith("/aws4_request")) {
      faults.add("Credential should be scoped with a valid terminator: 'aws4_request'.");
    }
    if (scope.indexOf('/') != DATE_LENGTH || !scope.regionMatches(0, timestamp, 0, DATE_LENGTH)) {
      faults.add(
          "Date in Credential scope does not match YYYYMMDD from ISO-8601 version of date from HTTP.");
    }
    if (faults.length() > 0) {
      throw invalid(faults.toString());
    }
  }

  /** Checks the rules that Stillpoint adds to DynamoDB's. */
  void checkSignedHeaders(Service service) {
    for (int i = 1; i < signedHeaders.size(); i++) {
      // Repeating the name of a large header would multiply the text to hash.
      if (signedHeaders.get(i - 1).compareTo(signedHeaders.get(i)) >= 0) {
        throw invalid("SignedHeaders must be sorted and must not repeat a name.");
      }
    }
    // Otherwise a captured GetItem could be sent again as DeleteItem. STS has its action in the
    // body.
    if (service == Service.DYNAMODB && !signedHeaders.contains("x-amz-target")) {
      throw invalid("'X-Amz-Target' must be a 'SignedHeader' in the AWS Authorization.");
    }
  }

  void checkTime(Instant now) {
    Instant earliest = now.minus(lifetime);
    if (time.isBefore(earliest)) {
      String age =
          lifetime.toSecondsPart() == 0
              ? lifetime.toMinutes() + " min."
              : lifetime.toSeconds() + " sec.";
      throw invalid(
          "Signature expired: %s is now earlier than %s (%s - %s)"
              .formatted(timestamp, TIMESTAMP.format(earliest), TIMESTAMP.format(now), age));
    }
    Instant latest = now.plus(MAX_CLOCK_SKEW);
    if (time.isAfter(latest)) {
      throw invalid(
          "Signature not yet current: %s is still later than %s (%s + %s min.)"
              .formatted(
                  timestamp,
                  TIMESTAMP.format(latest),
                  TIMESTAMP.format(now),
                  MAX_CLOCK_SKEW.toMinutes()));
    }
  }

  /** Builds the text that the client must have signed. It always covers the actual body. */
  String stringToSign(Envelope envelope, Bytes body) {
    StringBuilder canonical =
        new StringBuilder(512).append("POST\n/\n").append(canonicalQuery).append('\n');
    for (String name : signedHeaders) {
      canonical.append(name).append(':');
      String separator = "";
      for (String header : envelope.headers(name)) {
        boolean spaced = header.contains("  ") || header.contains("\t");
        canonical
            .append(separator)
            .append((spaced ? header.replaceAll("[ \t]+", " ") : header).trim());
        separator = ",";
      }
      canonical.append('\n');
    }
    canonical
        .append('\n')
        .append(String.join(";", signedHeaders))
        .append('\n')
        .append(body.sha256().hex());
    Bytes digest = Bytes.wrap(canonical.toString().getBytes(StandardCharsets.ISO_8859_1)).sha256();
    return ALGORITHM + '\n' + timestamp + '\n' + scope + '\n' + digest.hex();
  }

  private static ServiceException invalid(String message) {
    return new ServiceException(ErrorType.INVALID_SIGNATURE, message);
  }
}
