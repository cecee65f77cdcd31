package io.stillpoint.engine.dynamodb.dispatch;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.request.Envelope;
import io.stillpoint.engine.request.Response;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.gzip.StrictGzipInputStream;
import io.stillpoint.protocol.memory.MemoryBudget;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Inflates requests and compresses responses (RFC 9110, 8.4.1). Both take too long for a network
 * thread. The threshold and the errors are DynamoDB's, as recorded by ScyllaDB's Alternator tests.
 */
final class ContentCoding {
  /** A response of up to this size is never compressed. */
  static final int MAX_PLAIN_BYTES = 4096;

  private static final String GZIP = "gzip";
  private static final String DEFLATE = "deflate";
  private static final Pattern WEIGHT = Pattern.compile("q=([^;]*)");
  private static final Pattern FRACTION = Pattern.compile("0(\\.[0-9]*)?");

  private ContentCoding() {}

  /** Returns the coding of the request's body, or null if it is plain. */
  static @Nullable String ofRequest(@Nullable Envelope envelope) {
    List<String> values = envelope == null ? List.of() : envelope.headers("content-encoding");
    String coding = values.isEmpty() ? "" : String.join(",", values).toLowerCase(Locale.ROOT);
    return coding.isEmpty() || coding.equals("identity") ? null : coding;
  }

  /**
   * Inflates a body. It is inflated twice, so that no memory is used before its size is known and
   * reserved.
   *
   * @throws ServiceException if the body is invalid, exceeds {@code maxBytes} or finds no memory
   */
  static Bytes inflate(String coding, Bytes body, int maxBytes, MemoryBudget.Reservation memory) {
    try (InputStream measured = open(coding, body);
        InputStream in = open(coding, body)) {
      int size = (int) measured.skip(maxBytes);
      if (measured.read() >= 0) {
        throw new ServiceException(
            ErrorType.REQUEST_TOO_LARGE, "The inflated body exceeds " + maxBytes + " bytes.");
      }
      memory.grow(size);
      byte[] plain = new byte[size];
      in.readNBytes(plain, 0, size);
      return Bytes.wrap(plain);
    } catch (IOException | StackOverflowError e) {
      // The JDK recurses once for each empty gzip member.
      throw invalid("The body is not valid " + coding + " data.");
    }
  }

  private static InputStream open(String coding, Bytes body) throws IOException {
    InputStream compressed = new ByteArrayInputStream(body.array());
    return switch (coding) {
      case GZIP -> new StrictGzipInputStream(compressed);
      case DEFLATE -> new InflaterInputStream(compressed);
      default -> throw invalid("Content-Encoding must be gzip or deflate.");
    };
  }

  private static ServiceException invalid(String cause) {
    return new ServiceException(
        ErrorType.INTERNAL_SERVER_ERROR, cause + " The request was not applied.");
  }

  /** Returns the coding that the client prefers for the response, or null for none. */
  static @Nullable String ofResponse(@Nullable Envelope envelope) {
    List<String> values = envelope == null ? List.of() : envelope.headers("accept-encoding");
    if (values.isEmpty()) {
      return null;
    }
    Map<String, Double> weights = new LinkedHashMap<>();
    for (String entry : String.join(",", values).toLowerCase(Locale.ROOT).split(",", -1)) {
      String name = entry.split(";", -1)[0].trim();
      if (name.equals(GZIP) || name.equals(DEFLATE) || name.equals("*")) {
        weights.merge(name, weight(entry), Math::max);
      }
    }
    Double others = weights.remove("*");
    if (others != null) {
      weights.putIfAbsent(GZIP, others);
      weights.putIfAbsent(DEFLATE, others);
    }
    return weights.entrySet().stream()
        .filter(entry -> entry.getValue() > 0)
        .reduce((best, next) -> next.getValue() > best.getValue() ? next : best)
        .map(Map.Entry::getKey)
        .orElse(null);
  }

  /** As in DynamoDB, an invalid weight counts as 1. */
  private static double weight(String entry) {
    Matcher parameter = WEIGHT.matcher(entry);
    String weight = parameter.find() ? parameter.group(1).trim() : "";
    return FRACTION.matcher(weight).matches() ? Double.parseDouble(weight) : 1;
  }

  /** Returns a compressed copy of a response, which takes over its memory reservation. */
  static Response compress(String coding, Response plain) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream out =
        coding.equals(GZIP) ? new GZIPOutputStream(bytes) : new DeflaterOutputStream(bytes)) {
      out.write(plain.body().array());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new Response(
        plain.status(), Bytes.wrap(bytes.toByteArray()), plain.onRelease(), coding, plain.reason());
  }
}
