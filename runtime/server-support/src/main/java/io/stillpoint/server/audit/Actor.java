package io.stillpoint.server.audit;

/**
 * Identifies who caused an {@link AuditEvent}.
 *
 * @param source {@code api}, {@code shell}, {@code remote}, {@code console}, {@code file} or {@code
 *     server}
 * @param user the verified access key name or operating system user; empty if there is none
 * @param address the client's {@link #address(String, String) address}; empty for a local actor
 */
public record Actor(String source, String user, String address) {
  /** Whoever edited {@code etc/} or {@code deploy/}. */
  public static final Actor FILE = new Actor("file", "", "");

  /** The server, when it acts by itself. */
  public static final Actor SERVER = new Actor("server", "", "");

  /** The length of the longest IPv6 address with brackets and a port. */
  private static final int MAX_ADDRESS_LENGTH = 53;

  /**
   * Returns the peer's address, followed by {@code for CLIENT} if it claims to be a proxy.
   *
   * @param forwardedFor all X-Forwarded-For headers, joined by commas. The last entry is from the
   *     nearest proxy, which may add a header instead of extending the client's.
   */
  public static String address(String peer, String forwardedFor) {
    String client = forwardedFor.substring(forwardedFor.lastIndexOf(',') + 1).strip();
    return client.isEmpty() || client.length() > MAX_ADDRESS_LENGTH
        ? peer
        : peer + " for " + client;
  }
}
