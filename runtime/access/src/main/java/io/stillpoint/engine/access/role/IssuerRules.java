package io.stillpoint.engine.access.role;

import io.stillpoint.engine.access.jwks.KeyEndpoint;
import io.stillpoint.engine.access.jwks.KeySetException;
import io.stillpoint.engine.access.jwks.SigningKeys;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.IssuerDefinition;
import io.stillpoint.protocol.error.Throwables;
import java.net.URL;

/** Checks an issuer before it is saved, without contacting it. */
final class IssuerRules {
  private static final String URL =
      "(https://[\\w.\\[\\]:-]{1,255}|http://(localhost|127\\.0\\.0\\.1|\\[::1])(:\\d{1,5})?)(/[\\w.~%/-]{0,255})?";

  private IssuerRules() {}

  /** Returns the issuer, or throws {@link AdminException}. */
  static IssuerDefinition check(IssuerDefinition issuer) {
    AccessSyntax.requireAccount(issuer.account());
    if (!issuer.url().matches(URL)) {
      throw new AdminException(
          "An issuer's URL must be https://HOST/PATH, without a user or query. Only loopback may use http.");
    } else if (issuer.audiences().isEmpty()) {
      throw new AdminException("An issuer needs at least one audience. Add --audience.");
    } else if (issuer.jwks().isPresent()
        && (issuer.jwksUrl().isPresent() || issuer.certificates().isPresent())) {
      throw new AdminException("With --jwks, no keys are fetched. Omit --jwks-url and --ca.");
    } else if (issuer.certificates().filter(String::isEmpty).isPresent()) {
      throw new AdminException("The CA file is empty. Supply certificates in PEM, or omit --ca.");
    }
    for (String audience : issuer.audiences()) {
      AccessSyntax.require(
          audience, "\\p{Graph}{1,255}", "an audience. Use up to 255 characters, without spaces");
    }
    checkKeys(issuer);
    return issuer;
  }

  private static void checkKeys(IssuerDefinition issuer) {
    try {
      if (issuer.jwks().isPresent()) {
        SigningKeys.parse(issuer.jwks().get());
      } else {
        new KeyEndpoint(issuer.url(), issuer.jwksUrl(), issuer.certificates());
      }
    } catch (KeySetException e) {
      throw new AdminException(Throwables.message(e));
    }
  }
}
