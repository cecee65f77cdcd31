package io.stillpoint.engine.access.identity;

import static io.stillpoint.engine.access.identity.RefusedTokenException.invalid;

import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.stillpoint.engine.access.identity.WebIdentities.Reason;
import io.stillpoint.engine.access.identity.WebIdentities.Verified;
import io.stillpoint.engine.access.jwks.SigningKeys;
import io.stillpoint.engine.access.role.Issuer;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A parsed JSON Web Token. Its claims mean nothing until its signature has been verified. */
final class Token {
  /** From https://docs.aws.amazon.com/IAM/latest/UserGuide/id_roles_providers_oidc.html. */
  private static final Duration CLOCK_SKEW = Duration.ofMinutes(5);

  /**
   * This and the algorithms are from
   * https://docs.aws.amazon.com/STS/latest/APIReference/API_AssumeRoleWithWebIdentity.html.
   */
  private static final int MAX_LENGTH = 20_000;

  private static final List<String> ALGORITHMS =
      List.of("RS256", "RS384", "RS512", "ES256", "ES384", "ES512");

  private final SignedJWT jwt;
  private final JWTClaimsSet claims;

  Token(String text) throws RefusedTokenException {
    if (text.length() > MAX_LENGTH) {
      throw invalid("The token is longer than " + MAX_LENGTH + " characters.");
    }
    try {
      jwt = SignedJWT.parse(text);
      claims = jwt.getJWTClaimsSet();
    } catch (ParseException | RuntimeException e) {
      // Nimbus throws unchecked exceptions too, and its messages can quote the token.
      throw invalid("The token is not a signed JSON Web Token.");
    }
    if (!ALGORITHMS.contains(jwt.getHeader().getAlgorithm().getName())) {
      throw invalid("The token's algorithm must be one of " + String.join(", ", ALGORITHMS) + ".");
    }
  }

  boolean names(Issuer issuer) {
    return issuer.url().equals(claims.getIssuer());
  }

  boolean isSignedBy(SigningKeys keys) {
    return keys.verify(jwt);
  }

  /** Checks the claims of a token that this issuer has signed. */
  Verified checkClaims(Issuer issuer, Instant now) throws RefusedTokenException {
    checkTimes(now);
    String subject = Objects.requireNonNullElse(claims.getSubject(), "");
    if (subject.isEmpty()) {
      throw invalid("The token has no sub claim.");
    }
    return new Verified(
        issuer, subject, audience(issuer.audiences()), amr(), TagClaims.read(claims.getClaims()));
  }

  private void checkTimes(Instant now) throws RefusedTokenException {
    Instant expiry =
        instant(claims.getExpirationTime())
            .orElseThrow(() -> invalid("The token has no exp claim."));
    if (!now.isBefore(expiry.plus(CLOCK_SKEW))) {
      throw new RefusedTokenException(Reason.EXPIRED, "The token expired at " + expiry + ".");
    }
    Instant start = instant(claims.getNotBeforeTime()).orElse(now);
    if (now.isBefore(start.minus(CLOCK_SKEW))) {
      throw invalid("The token is not valid before " + start + ".");
    }
  }

  private static Optional<Instant> instant(@Nullable Date claim) {
    return Optional.ofNullable(claim).map(Date::toInstant);
  }

  /**
   * Returns the audience that policies see. That is {@code azp} if the token has it; see
   * https://docs.aws.amazon.com/IAM/latest/UserGuide/id_roles_providers_create_oidc.html. Even then
   * {@code aud} must be declared, or a token for another service would be accepted.
   */
  private String audience(List<String> declared) throws RefusedTokenException {
    String audience =
        declared.stream()
            .filter(claims.getAudience()::contains)
            .findFirst()
            .orElseThrow(() -> invalid("The token's aud claim names no declared audience."));
    if (Objects.requireNonNullElse(claims.getClaim("azp"), audience) instanceof String party
        && declared.contains(party)) {
      return party;
    }
    throw invalid("The token's azp claim is not a declared audience.");
  }

  private List<String> amr() throws RefusedTokenException {
    if (Objects.requireNonNullElse(claims.getClaim("amr"), List.of()) instanceof List<?> methods
        && methods.stream().allMatch(String.class::isInstance)) {
      return methods.stream().map(String.class::cast).toList();
    }
    throw invalid("The token's amr claim is not an array of strings.");
  }
}
