package io.stillpoint.engine.request;

import java.util.Objects;

/**
 * Identifies the sender of a request.
 *
 * @param account the account whose tables the request may access
 * @param host the HTTP Host header: the name or address, and optional port, by which the client
 *     reached this server
 */
public record Caller(String account, String host) {
  /** The account of all requests when no access keys are configured (DDB-10). */
  public static final String DEFAULT_ACCOUNT = "000000000000";

  public Caller {
    Objects.requireNonNull(account, "account");
    Objects.requireNonNull(host, "host");
  }
}
