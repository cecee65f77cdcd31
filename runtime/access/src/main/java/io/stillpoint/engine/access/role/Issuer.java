package io.stillpoint.engine.access.role;

import io.stillpoint.engine.policy.IamArns;
import java.util.List;
import java.util.Optional;

/**
 * An OpenID Connect issuer that an operator has declared for an account.
 *
 * @param id random and never reused
 * @param url the exact {@code iss} claim of its tokens
 */
public record Issuer(String id, String account, String url, List<String> audiences, Keys keys) {
  /** Where the issuer's public keys come from. */
  public sealed interface Keys {}

  /** A JSON Web Key Set that the operator has supplied. */
  public record StoredKeys(String jwks) implements Keys {}

  /**
   * Keys that each server fetches.
   *
   * @param jwksUrl empty to use OpenID Connect discovery
   * @param certificates the authorities to trust, in PEM; empty for those of the Java runtime
   */
  public record FetchedKeys(Optional<String> jwksUrl, Optional<String> certificates)
      implements Keys {}

  /** Returns the URL without its scheme, which also prefixes the issuer's condition keys. */
  public String provider() {
    return url.substring(url.indexOf("://") + 3);
  }

  public String arn() {
    return IamArns.issuer(account, provider());
  }
}
