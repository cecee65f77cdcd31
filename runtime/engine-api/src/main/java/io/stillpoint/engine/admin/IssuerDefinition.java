package io.stillpoint.engine.admin;

import io.stillpoint.api.bytes.Bytes;
import java.util.List;
import java.util.Optional;

/**
 * An OpenID Connect issuer. Without {@code jwks} and {@code jwksUrl}, servers discover its keys.
 *
 * @param url the exact {@code iss} claim of its tokens
 * @param jwks its public keys, as a JSON Web Key Set
 * @param certificates the authorities to trust when fetching keys, in PEM
 */
public record IssuerDefinition(
    String account,
    String url,
    List<String> audiences,
    Optional<String> jwks,
    Optional<String> jwksUrl,
    Optional<String> certificates)
    implements AccessDefinition {
  public IssuerDefinition {
    audiences = List.copyOf(audiences);
  }

  /** Omits the scheme, as the ARN does by which policies name an issuer. */
  public static String subjectOf(String account, String url) {
    return "issuer/" + account + "/" + url.replaceFirst("^https?://", "");
  }

  @Override
  public String subject() {
    return subjectOf(account, url);
  }

  @Override
  public String details() {
    return "issuer %s of account %s for %s, with the keys %s%s"
        .formatted(
            url,
            account,
            audiences,
            jwks.map(IssuerDefinition::digest).orElse("from " + jwksUrl.orElse("discovery")),
            certificates.map(pem -> " and the authorities " + digest(pem)).orElse(""));
  }

  private static String digest(String text) {
    return "of SHA-256 " + Bytes.utf8(text).sha256().hex();
  }
}
