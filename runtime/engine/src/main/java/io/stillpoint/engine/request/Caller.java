package io.stillpoint.engine.request;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the sender of a request.
 *
 * @param account the account whose tables the request may access
 * @param host the HTTP Host header: the name or address, and optional port, by which the client
 *     reached this server
 * @param grant the permissions of the key that signed the request; null if it is not authenticated
 * @param address where the request came from, for the audit trail; empty if that is unknown
 */
public record Caller(String account, String host, @Nullable Grant grant, String address) {
  /** The account of all requests when no access keys are configured (DDB-10). */
  public static final String DEFAULT_ACCOUNT = "000000000000";

  public Caller {
    Objects.requireNonNull(account, "account");
    Objects.requireNonNull(host, "host");
    Objects.requireNonNull(address, "address");
  }

  /** Creates a caller without an address. */
  public Caller(String account, String host, @Nullable Grant grant) {
    this(account, host, grant, "");
  }

  /** Creates a caller that is not authenticated. */
  public Caller(String account, String host) {
    this(account, host, null);
  }

  /** Returns whether a List operation may show the resources of a table of any account. */
  public boolean maySee(String tableAccount, String table) {
    return account.equals(tableAccount) && maySee(table);
  }

  /** Returns whether a List operation may show a table of this account, or its resources. */
  public boolean maySee(String table) {
    return grant == null || grant.covers(table);
  }
}
