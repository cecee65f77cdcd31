package io.stillpoint.server.net;

import java.net.URI;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;

/**
 * The allowlist for the Host header. It prevents DNS rebinding, in which a web page reaches a
 * loopback server under the attacker's domain name. Immutable and thread-safe.
 */
public final class HostNames {
  private final Set<String> allowed;

  /**
   * Creates an allowlist that always includes the standard loopback names.
   *
   * @param listenAddress the address on which the server listens
   * @param additionalNames more names, in lower case and without a port
   */
  public HostNames(String listenAddress, Set<String> additionalNames) {
    allowed = new HashSet<>(Set.of("localhost", "127.0.0.1", "::1"));
    allowed.add(listenAddress);
    allowed.addAll(additionalNames);
  }

  /** Returns whether a Host header value, with or without a port, is allowed. */
  public boolean allows(String header) {
    String name = header.trim();
    if (name.startsWith("[")) {
      int end = name.indexOf(']');
      return end > 0 && isOptionalPort(name, end + 1) && contains(name.substring(1, end));
    }
    int colon = name.indexOf(':');
    return colon < 0
        ? contains(name)
        : isOptionalPort(name, colon) && contains(name.substring(0, colon));
  }

  private boolean contains(String name) {
    return allowed.contains(name.toLowerCase(Locale.ROOT));
  }

  /** Returns whether the text from the given offset is empty or a colon followed by digits. */
  private static boolean isOptionalPort(String text, int from) {
    if (from == text.length()) {
      return true;
    }
    if (text.charAt(from) != ':') {
      return false;
    }
    for (int i = from + 1; i < text.length(); i++) {
      if (text.charAt(i) < '0' || text.charAt(i) > '9') {
        return false;
      }
    }
    return true;
  }

  /** Returns whether a URL uses HTTPS, or HTTP with a literal name of the loopback interface. */
  public static boolean isConfidential(URI url) {
    String host = url.getHost();
    return host != null
        && ("https".equals(url.getScheme())
            || ("http".equals(url.getScheme())
                && host.matches("localhost|127(\\.\\d+){3}|\\[::1]")));
  }
}
