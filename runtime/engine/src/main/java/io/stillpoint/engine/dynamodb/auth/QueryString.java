package io.stillpoint.engine.dynamodb.auth;

import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The decoded parameters of a query string, in the order sent. */
record QueryString(List<Map.Entry<String, String>> parameters) {
  /** The parameter that holds the signature, and is therefore not signed itself. */
  static final String SIGNATURE = "X-Amz-Signature";

  private static final QueryString EMPTY = new QueryString(List.of());

  static QueryString parse(String query) {
    if (query.isEmpty()) {
      return EMPTY;
    }
    List<Map.Entry<String, String>> parameters = new ArrayList<>();
    for (String parameter : query.split("&", -1)) {
      String[] parts = parameter.split("=", 2);
      if (!parameter.isEmpty()) {
        parameters.add(Map.entry(decode(parts[0]), parts.length == 1 ? "" : decode(parts[1])));
      }
    }
    return new QueryString(parameters);
  }

  /** Returns the first value of a parameter, or null if it is absent. */
  @Nullable String get(String name) {
    for (Map.Entry<String, String> parameter : parameters) {
      if (parameter.getKey().equals(name)) {
        return parameter.getValue();
      }
    }
    return null;
  }

  /** Returns the canonical query string of Signature Version 4. */
  String canonical() {
    if (parameters.isEmpty()) {
      return "";
    }
    return parameters.stream()
        .filter(parameter -> !parameter.getKey().equals(SIGNATURE))
        .map(parameter -> Map.entry(encode(parameter.getKey()), encode(parameter.getValue())))
        .sorted(Map.Entry.<String, String>comparingByKey().thenComparing(Map.Entry::getValue))
        .map(parameter -> parameter.getKey() + "=" + parameter.getValue())
        .collect(Collectors.joining("&"));
  }

  private static String decode(String text) {
    try {
      return URLDecoder.decode(text, StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      throw new ServiceException(
          ErrorType.INCOMPLETE_SIGNATURE, "The query string has an invalid percent-encoding.");
    }
  }

  /** Escapes everything except the unreserved characters of RFC 3986. */
  private static String encode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8)
        .replace("+", "%20")
        .replace("*", "%2A")
        .replace("%7E", "~");
  }
}
