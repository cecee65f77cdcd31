package io.stillpoint.server.config;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The decoded parts of a database's URL. {@link java.net.URI} cannot parse several hosts, and its
 * errors quote the text. No error here does, because a malformed URL may have a password anywhere.
 *
 * @param scheme in lower case
 */
record DatabaseUrl(
    String scheme,
    Optional<String> user,
    List<Host> hosts,
    String database,
    Map<String, String> parameters) {
  private static final Pattern URL =
      Pattern.compile(
          "(?<scheme>[\\w+]+)://(?:(?<user>[^@/?#]+)@)?(?<hosts>[^@/?#]+)"
              + "/(?<database>[^@/?#]+)(?:\\?(?<query>[^@#]*))?");

  /** Also finds a password with characters that should have been encoded. */
  private static final Pattern USER_AND_PASSWORD = Pattern.compile("(?s)://[^@]*:.*@");

  private static final Pattern PASSWORD_PARAMETER =
      Pattern.compile("(?i)(pass|pwd|secret)\\w*=(?!file:|env:)");

  private static final Pattern HOST =
      Pattern.compile(
          "(?:(?<name>[\\w.-]+)|\\[(?<ipv6>[\\p{XDigit}:.]+(?:%25\\w+)?)])(?::(?<port>\\d{1,5}))?");

  private static final int MAX_PORT = 65_535;

  /** A host name or an IP address, without brackets. */
  record Host(String name, OptionalInt port) {
    /** Returns the host as a URL has it. */
    String authority() {
      return (name.contains(":") ? "[" + name + "]" : name)
          + (port.isPresent() ? ":" + port.getAsInt() : "");
    }
  }

  static DatabaseUrl parse(String text, String passwordOption) {
    if (USER_AND_PASSWORD.matcher(text).find()) {
      throw literalPassword(passwordOption);
    }
    Matcher url = URL.matcher(text.strip());
    if (!url.matches()) {
      throw invalid(
          "must have the form postgres://USER@HOST:PORT/DATABASE?KEY=VALUE. Percent-encode any other @, / or #");
    }
    List<Host> hosts = new ArrayList<>();
    for (String host : url.group("hosts").split(",", -1)) {
      hosts.add(parseHost(host));
    }
    String user = url.group("user");
    String query = url.group("query");
    return new DatabaseUrl(
        url.group("scheme").toLowerCase(Locale.ROOT),
        user == null ? Optional.empty() : Optional.of(decode(user)),
        hosts,
        decode(url.group("database")),
        query == null || query.isEmpty() ? Map.of() : parseQuery(query, passwordOption));
  }

  private static Host parseHost(String text) {
    Matcher host = HOST.matcher(text);
    if (!host.matches()) {
      throw invalid(
          "has an invalid host. Write HOST or HOST:PORT, with an IPv6 address in brackets");
    }
    String name = host.group("name") == null ? decode(host.group("ipv6")) : host.group("name");
    if (host.group("port") == null) {
      return new Host(name, OptionalInt.empty());
    }
    int port = Integer.parseInt(host.group("port"));
    if (port < 1 || port > MAX_PORT) {
      throw invalid("has a port that is not from 1 to " + MAX_PORT);
    }
    return new Host(name, OptionalInt.of(port));
  }

  private static Map<String, String> parseQuery(String query, String passwordOption) {
    if (PASSWORD_PARAMETER.matcher(decode(query)).find()) {
      throw literalPassword(passwordOption);
    }
    Map<String, String> parameters = new LinkedHashMap<>();
    for (String parameter : query.split("&", -1)) {
      String[] pair = parameter.split("=", 2);
      if (pair.length < 2 || !pair[0].matches("[\\w.]+")) {
        throw invalid("has a parameter that is not KEY=VALUE");
      }
      if (parameters.put(pair[0], decode(pair[1])) != null) {
        throw setTwice(pair[0]);
      }
    }
    return parameters;
  }

  private static String decode(String text) {
    try {
      // A plus sign stands for a space only in forms.
      return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      throw invalid("has a % without two hexadecimal digits. Write the sign itself as %25");
    }
  }

  private static IllegalArgumentException literalPassword(String passwordOption) {
    return invalid("must not contain a password. Use " + passwordOption + "file:PATH or env:NAME");
  }

  static IllegalArgumentException setTwice(String key) {
    return invalid(
        "has a parameter for "
            + key
            + ", which is already set in another part of the URL. Remove one of the two");
  }

  static IllegalArgumentException invalid(String problem) {
    return new IllegalArgumentException(problem);
  }
}
