package io.stillpoint.engine.request;

import io.stillpoint.engine.policy.Principal;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the sender of a request.
 *
 * @param account the account whose tables the request may access
 * @param host the HTTP Host header: the name or address, and optional port, by which the client
 *     reached this server
 * @param principal the key or session that signed the request; null if it is not authenticated
 * @param address where the request came from, for the audit trail; empty if that is unknown
 */
public record Caller(
    String account, String host, @Nullable Principal principal, String address, Peer peer) {
  /**
   * The other end of the socket. Unlike {@link Caller#address}, no header affects it.
   *
   * @param ip empty for a request from within the server
   * @param secure whether the connection uses TLS
   */
  public record Peer(String ip, boolean secure) {
    public static final Peer NONE = new Peer("", false);
  }

  /** The account of all requests when no access keys are configured (DDB-10). */
  public static final String DEFAULT_ACCOUNT = "000000000000";

  public Caller {
    Objects.requireNonNull(account, "account");
    Objects.requireNonNull(host, "host");
    Objects.requireNonNull(address, "address");
  }

  /** Creates a caller without a socket. */
  public Caller(String account, String host, @Nullable Principal principal, String address) {
    this(account, host, principal, address, Peer.NONE);
  }

  /** Creates a caller without an address. */
  public Caller(String account, String host, @Nullable Principal principal) {
    this(account, host, principal, "");
  }

  /** Creates a caller that is not authenticated. */
  public Caller(String account, String host) {
    this(account, host, null);
  }

  /** Returns the sender of a request that a transport has just received. */
  public static Caller unauthenticated(String host, String address, Peer peer) {
    return new Caller(DEFAULT_ACCOUNT, host, null, address, peer);
  }

  /** Returns the same client with a verified identity. */
  public Caller authenticatedAs(String verifiedAccount, Principal verified) {
    return new Caller(verifiedAccount, host, verified, address, peer);
  }

  /** Returns whether the request came from within the server, as those of the console do. */
  public boolean isInternal() {
    return peer.equals(Peer.NONE);
  }

  /** Returns the principal's name, or an empty string if there is none. */
  public String name() {
    return principal == null ? "" : principal.name();
  }
}
